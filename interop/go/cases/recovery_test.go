package cases

import (
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestTheScriptsOfHealingAndBackupPass(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl", "faketime")
	bin := harness.ReleaseBin()
	for _, pattern := range []string{
		"recovery/*.sh",
		"reports/restore-by-time-after-a-clock-jump.sh",
		"reports/variables-of-a-backup-script.sh",
	} {
		for _, script := range harness.Shared(t, "cases/"+pattern) {
			t.Run(filepath.Base(script), func(t *testing.T) {
				runIsolated(t, []string{"ETCDCTL=" + filepath.Join(bin, "etcdctl")}, script, filepath.Join(bin, "etcd"))
			})
		}
	}
}
