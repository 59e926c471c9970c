package launch

import (
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestARunningMemberNamesItsRelease(t *testing.T) {
	_, release, _ := strings.Cut(strings.TrimSpace(harness.MustRun(t, harness.Subject(), "--version")), "Kvorum Version: ")
	m := harness.StartSubject(t)
	doctor := []string{harness.SubjectTool("etcdctl"), "--endpoints=" + m.Endpoint(), "doctor"}
	for want, text := range map[string]string{
		`"kvorum-version":"` + release + `"`: m.Process().Output(),
		`version="` + release + `"} 1`:       harness.Page(t, m.Endpoint(), "/metrics"),
		"Releases: " + release + " (":        harness.Run(patience, "", nil, doctor...).Stdout,
		`":"` + release + `"}`:               harness.Run(patience, "", nil, append(doctor, "-w", "json")...).Stdout,
	} {
		if release == "" || !strings.Contains(text, want) {
			t.Errorf("no %s in %.2000s", want, text)
		}
	}
}
