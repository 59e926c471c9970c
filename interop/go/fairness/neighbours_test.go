package fairness

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

func TestAQuietClientLosesNoRequestAndNoLeaseBesideANoisyClientThatMakesProgress(t *testing.T) {
	harness.LongTier(t)
	for _, setup := range []string{
		"--members 1",
		"--members 3",
		"--members 3 --placement followers",
		"--members 3 --placement leader",
	} {
		t.Run(setup, func(t *testing.T) {
			command := []string{filepath.Join(harness.Root(), "bench", "run"), "neighbours", "--ours", harness.Subject()}
			outcome := harness.Run(30*time.Minute, "", nil, append(command, strings.Fields(setup)...)...)
			t.Log(outcome.Stdout, outcome.Stderr)
			if outcome.Status != 0 || !strings.Contains(outcome.Stdout, "gates: passed") {
				t.Errorf("the gates have failed, with status %d", outcome.Status)
			}
		})
	}
}
