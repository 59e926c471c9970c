package launch

import (
	"os"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestGoMemoryLimitIsNotIgnoredInSilence(t *testing.T) {
	for own, warns := range map[string]bool{"": true, "512m": false} {
		m := harness.NewMember(t, "ours", harness.Subject())
		m.Env = append(os.Environ(), "GOMEMLIMIT=450MiB", "KVORUM_MEMORY="+own)
		m.Start(t)
		if log := m.Process().Output(); strings.Contains(log, "GOMEMLIMIT has no effect") != warns {
			t.Errorf("with KVORUM_MEMORY=%q:\n%s", own, log)
		}
		m.Kill()
	}
}
