package harness

import (
	"syscall"
	"testing"
)

// SmallDisk is the directory of a file system of its own, which gets full.
type SmallDisk string

// NewSmallDisk mounts one of a size such as "200m", or skips the test. It goes
// after the members that are made later.
func NewSmallDisk(tb testing.TB, size string) SmallDisk {
	tb.Helper()
	dir := tb.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size); err != nil {
		tb.Skipf("the right to mount a tmpfs is missing (run as root): %v", err)
	}
	tb.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			tb.Error(err)
		}
	})
	return SmallDisk(dir)
}

// Resize is what an operator does about a full disk.
func (d SmallDisk) Resize(tb testing.TB, size string) {
	tb.Helper()
	if err := syscall.Mount("tmpfs", string(d), "tmpfs", syscall.MS_REMOUNT, "size="+size); err != nil {
		tb.Fatal(err)
	}
}
