package platforms

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// released returns the file of the release whose name matches the pattern.
func released(t *testing.T, pattern string) string {
	t.Helper()
	harness.LongTier(t)
	dir := cmp.Or(os.Getenv("KVORUM_ARCHIVES"), filepath.Join(harness.Root(), "dist", "target", "release"))
	files, _ := filepath.Glob(filepath.Join(dir, pattern))
	if len(files) == 0 {
		t.Skipf("needs %s in %s, which dist/release makes", pattern, dir)
	}
	if len(files) > 1 {
		t.Fatalf("several versions: %v", files)
	}
	return files[0]
}

// unpack returns the top directory of the archive whose name ends with suffix.
func unpack(t *testing.T, suffix, into string) string {
	t.Helper()
	archive := released(t, "kvorum-*-"+suffix)
	into = filepath.Join(into, "with space")
	harness.Must(t, os.MkdirAll(into, 0o755))
	if strings.HasSuffix(suffix, ".zip") {
		harness.MustRun(t, "unzip", "-q", archive, "-d", into)
	} else {
		harness.MustRun(t, "tar", "-xzf", archive, "-C", into)
	}
	name := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(archive), ".zip"), ".tar.gz")
	return filepath.Join(into, name)
}

// onUnix runs the shell launchers of home.
func onUnix(t *testing.T, home string, env ...string) *installation {
	t.Chdir(t.TempDir())
	return &installation{t: t, command: func(program string) []string {
		words := append([]string{"env", "-i", "PATH=/usr/bin:/bin"}, env...)
		return append(words, filepath.Join(home, "bin", program))
	}}
}

func jdk() string { return filepath.Dir(filepath.Dir(harness.Java())) }

func TestTheArchiveForAmd64(t *testing.T) {
	i := onUnix(t, unpack(t, "linux-x86_64.tar.gz", t.TempDir()))
	i.check(forProduction)
	i.checkNativeTLS()
}

// A script in the place of each Java launcher does what binfmt_misc would do.
func TestTheArchiveForArm64UnderQemu(t *testing.T) {
	home := unpack(t, "linux-aarch64.tar.gz", t.TempDir())
	harness.Needs(t, "qemu-aarch64")
	system := cmp.Or(os.Getenv("KVORUM_ARM64_SYSTEM"), filepath.Join(harness.Root(), "build", "arm64"))
	if _, err := os.Stat(system); err != nil {
		t.Skipf("needs the C library for arm64 in %s, which dist/release unpacks", system)
	}
	launchers, _ := filepath.Glob(filepath.Join(home, "runtime", "libexec", "*"))
	for _, launcher := range append(launchers, filepath.Join(home, "runtime", "bin", "java")) {
		harness.Must(t, os.Rename(launcher, launcher+".arm64"))
		script := fmt.Appendf(nil, "#!/bin/sh\nexec qemu-aarch64 -L '%s' '%s.arm64' \"$@\"\n", system, launcher)
		harness.Must(t, os.WriteFile(launcher, script, 0o755))
	}
	i := onUnix(t, home)
	i.mustPrint("linux/arm64", "etcd", "--version")
	i.check(forProduction)
	i.checkNativeTLS()
}

func TestThePortableArchive(t *testing.T) {
	home := unpack(t, "portable.zip", t.TempDir())
	onUnix(t, home, "JAVA_HOME="+jdk()).check(forProduction)
}

func TestThePortableArchiveWithBusyBox(t *testing.T) {
	home := unpack(t, "portable.zip", t.TempDir())
	tools := harness.BusyBox(t)
	harness.UseShell(t, filepath.Join(tools, "sh"), filepath.Join(home, "bin", "*"))
	onUnix(t, home, "PATH="+tools, "KVORUM_JAVA_HOME="+jdk()).check(forProduction)
}

func TestThePortableArchiveWithoutEnvLinux(t *testing.T) {
	home := unpack(t, "portable.zip", t.TempDir())
	harness.MustRun(t, "zip", "-qd", filepath.Join(home, "lib", "kvorum.jar"), "dev/kvorum/env/linux/*")
	i := onUnix(t, home, "PATH="+jdk()+"/bin:/usr/bin:/bin")
	i.check(forDevelopment)
	i.etcdctl(i.members[0], "locked/", "lock", "locked", "--", "sh", "-c", "echo $ETCD_LOCK_KEY")
	here, err := os.Getwd()
	harness.Must(t, err)
	i.checkFilesInUse("file://" + here + "/backup")
}

// Wine runs on the libraries of its own Debian release, in a mount namespace.
func TestThePortableArchiveUnderWine(t *testing.T) {
	harness.LongTier(t)
	harness.NeedsNamespaces(t)
	harness.Needs(t, "mmdebstrap")
	prefix := t.TempDir()
	drive := filepath.Join(prefix, "drive_c")
	home := unpack(t, "portable.zip", drive)
	system := strings.TrimSpace(harness.MustRun(t, filepath.Join(harness.Root(), "interop", "build-wine")))
	harness.Must(t, os.Symlink(filepath.Join(system, "jdk"), filepath.Join(drive, "Java (25)")))
	wine := func(program string, words ...string) []string {
		return append([]string{
			"unshare", "--mount", "sh", "-c", `mount --bind "$0/usr" /usr && exec env -i "$@"`, system,
			"PATH=/usr/bin", "LC_ALL=C.UTF-8", "HOME=" + prefix, "XDG_RUNTIME_DIR=" + prefix, "WINEPREFIX=" + prefix,
			"WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=", `JAVA_HOME=C:\Java (25)`,
			`WINEPATH=C:\with space\` + filepath.Base(home) + `\bin`, "/usr/lib/wine/" + program,
		}, words...)
	}
	killAll := func() { // those of this prefix
		harness.Run(patience, "", nil, wine("wineserver", "-k")...)
		harness.MustRun(t, wine("wineserver", "-w")...)
	}
	t.Cleanup(killAll)
	harness.Must(t, os.Mkdir(filepath.Join(drive, "work"), 0o755))
	t.Chdir(filepath.Join(drive, "work"))
	i := &installation{t: t, killAll: killAll, command: func(program string) []string {
		return wine("wine64", "cmd", "/c", program+".cmd")
	}}

	i.check(forDevelopment)
	i.mustPrint("windows/amd64", "etcd", "--version")
	i.etcdctl(i.members[0], "locked/", "lock", "locked", "--", "cmd", "/c", "set", "ETCD_LOCK_KEY")
	i.mustRefuse("needs a console", "etcdctl", "--endpoints="+i.members[0].clientURL(), "--user=root", "get", "k")
	i.mustRefuse("invalid file name", "etcdctl", "--endpoints="+i.members[0].clientURL(), "snapshot", "save", "a?b")
	i.mustRefuse("invalid file name", "bolt", "check", "a?b")
	i.checkFilesInUse("file:///C:/work/backup")
}
