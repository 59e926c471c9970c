package cases

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// By default, the JVM remembers a missing name for 10 s and an address for 30 s.
func TestEtcdctlLooksANameUpAgainWhenItReconnects(t *testing.T) {
	harness.LongTier(t)
	m := harness.StartReference(t)
	for name, before := range map[string]string{"a missing name": "", "a name that moves": "127.0.0.9 etcd.test"} {
		t.Run(name, func(t *testing.T) {
			hosts := harness.NewHosts(t, before)
			awaitLookup := watchReads(t, string(hosts))
			put := harness.Launch(t, []string{
				hosts.Wrap(t, harness.SubjectTool("etcdctl")), fmt.Sprint("--endpoints=http://etcd.test:", m.ClientPort),
				"--dial-timeout=8s", "--command-timeout=8s", "put", "k", "v",
			}, nil, filepath.Join(t.TempDir(), "log"))

			awaitLookup()
			hosts.Write(t, "127.0.0.1 etcd.test")

			if put.Status() != 0 {
				t.Error(put.Output())
			}
		})
	}
}

// watchReads returns a function that waits until a process has read and closed the file.
func watchReads(t *testing.T, file string) func() {
	descriptor, err := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK)
	harness.Must(t, err)
	events := os.NewFile(uintptr(descriptor), "inotify")
	t.Cleanup(func() { events.Close() })
	_, err = syscall.InotifyAddWatch(descriptor, file, syscall.IN_CLOSE_NOWRITE)
	harness.Must(t, err)
	return func() {
		harness.Must(t, events.SetReadDeadline(time.Now().Add(patience)))
		_, err := events.Read(make([]byte, syscall.SizeofInotifyEvent))
		harness.Must(t, err)
	}
}
