package cases

import (
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestTheScriptsOfClonesAndEmptyClustersPass(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl")
	bin := harness.ReleaseBin()
	for _, name := range []string{
		"recovery/clone-writes-into-the-backup",
		"recovery/empty-cluster-beside-its-backup",
	} {
		t.Run(filepath.Base(name), func(t *testing.T) {
			script := shared(t, "cases", name+".sh")[0]
			runIsolated(t, []string{"ETCDCTL=" + filepath.Join(bin, "etcdctl")}, script, filepath.Join(bin, "etcd"))
		})
	}
}
