package harness

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// IsIsolated tells whether this process is the child of RunIsolated.
func IsIsolated(t *testing.T) bool { return os.Getenv("KVORUM_ISOLATED_TEST") == t.Name() }

// RunIsolated runs this test of the long tier again, in a child process with its own network and process IDs, and
// with the programs of the archive. All processes of the test end with that child.
func RunIsolated(t *testing.T, variables ...string) {
	t.Helper()
	child := exec.Command("unshare", "--net", "--pid", "--kill-child", "--mount-proc",
		os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$", "-test.timeout=20m")
	child.Env = append(variables, "PATH="+ReleaseBin()+":"+os.Getenv("PATH"), "TMPDIR="+t.TempDir(),
		"KVORUM_TIER=long", "KVORUM_ISOLATED_TEST="+t.Name(), "KVORUM_ETCD="+filepath.Join(ReleaseBin(), "etcd"))
	child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	output, err := child.CombinedOutput()
	t.Logf("%s", output)
	if err != nil {
		t.Fatal(err)
	}
}
