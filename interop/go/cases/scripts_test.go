package cases

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// patience bounds one script; a first start of bin/etcd may have to build.
const patience = 5 * time.Minute

// required finds the tools that a script asks for before it begins.
var required = regexp.MustCompile(`(?m)^command -v (\S+) `)

func TestEveryScriptPasses(t *testing.T) {
	harness.Needs(t, "curl")
	etcdctl := patientEtcdctl(t)
	for _, script := range harness.Shared(t, "cases/scripts/*.sh") {
		t.Run(strings.TrimSuffix(filepath.Base(script), ".sh"), func(t *testing.T) {
			text, err := os.ReadFile(script)
			if err != nil {
				t.Fatal(err)
			}
			if harness.SubjectIsReal() && strings.Contains(string(text), "# etcd has this too") {
				t.Skip("needs Kvorum as the server under test: etcd fails this script")
			}
			for _, tool := range required.FindAllStringSubmatch(string(text), -1) {
				harness.Needs(t, tool[1])
			}
			environment := []string{"ETCDCTL=" + etcdctl, "PORT=" + strconv.Itoa(harness.ReservePortPair(t))}
			// timeout ends the server, too
			o := harness.Run(patience+time.Minute, "", environment,
				"timeout", strconv.Itoa(int(patience.Seconds())), script, harness.Subject())
			t.Log(strings.TrimSpace(o.Stdout + o.Stderr))
			if o.Status != 0 {
				t.Errorf("status %d", o.Status)
			}
		})
	}
}

// patientEtcdctl is the real etcdctl with timeouts that a busy machine keeps.
// A script's own flags override them.
func patientEtcdctl(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "etcdctl")
	script := "#!/bin/sh\nexec '" + harness.Tool("etcdctl") + "' --dial-timeout=30s --command-timeout=30s \"$@\"\n"
	if err := os.WriteFile(path, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}
