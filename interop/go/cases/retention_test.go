package cases

import (
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestTheScriptsOfRetentionAndTimePass(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl", "faketime")
	bin := harness.ReleaseBin()
	for _, name := range []string{
		"recovery/full-backup-volume-never-expires",
		"recovery/retention-without-a-unit",
		"reports/restore-by-time-after-a-clock-jump",
		"reports/variables-of-a-backup-script",
	} {
		t.Run(filepath.Base(name), func(t *testing.T) {
			script := shared(t, "cases", name+".sh")[0]
			runIsolated(t, []string{"ETCDCTL=" + filepath.Join(bin, "etcdctl")}, script, filepath.Join(bin, "etcd"))
		})
	}
}
