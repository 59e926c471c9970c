package abuse

import (
	"cmp"
	"regexp"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestEachExperimentalFlagOfEtcd36IsTakenWithAWarning(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("etcd 3.7 refuses these flags")
	}
	help := harness.Run(patience, "", nil, harness.Tool("etcd-3.6"), "--help")
	var flags []string
	for _, found := range regexp.MustCompile(`(?m)^  (--experimental-[a-z-]+)(?: '?([^'\s]+))?`).FindAllStringSubmatch(help.Stdout+help.Stderr, -1) {
		flags = append(flags, found[1]+"="+cmp.Or(found[2], "0")) // its default, if the help has one
	}
	if len(flags) < 20 {
		t.Fatalf("the help of etcd 3.6 has only %v", flags)
	}
	ours := harness.Run(patience, "", nil, append([]string{harness.Subject(), "--print-config"}, flags...)...)
	if ours.Status != 0 {
		t.Fatalf("status %d:\n%s", ours.Status, ours.Stderr)
	}
	for _, flag := range flags {
		if name, _, _ := strings.Cut(flag, "="); !strings.Contains(ours.Stderr, `"setting":"`+name+`","hint":"now --`) {
			t.Errorf("no warning names the replacement of %s:\n%s", name, ours.Stderr)
		}
	}
}
