package platforms

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// debian is a fresh Debian root that runs systemd. The packages under test are in its directory /srv.
type debian struct {
	t       *testing.T
	machine harness.Machine
}

// debianImage returns a tar file of the root. KVORUM_DEBIAN may name one that testdata/make-debian has made.
func debianImage(t *testing.T) string {
	t.Helper()
	if image := os.Getenv("KVORUM_DEBIAN"); image != "" {
		return image
	}
	harness.Needs(t, "mmdebstrap")
	image := filepath.Join(t.TempDir(), "debian.tar")
	harness.MustRun(t, filepath.Join("testdata", "make-debian"), image)
	return image
}

func bootDebian(t *testing.T, image, packages string) debian {
	t.Helper()
	root := t.TempDir()
	harness.MustRun(t, "tar", "--numeric-owner", "-xf", image, "-C", root)
	harness.MustRun(t, "cp", "-RlT", packages, filepath.Join(root, "srv"))
	d := debian{t, harness.Boot(t, filepath.Join("testdata", "boot-debian"), root)}
	d.await("systemctl is-active multi-user.target")
	d.must(`echo 'APT { Get::Assume-Yes "1"; Install-Recommends "0"; Keep-Downloaded-Packages "1"; };' >/etc/apt/apt.conf`)
	return d
}

// run exports the variables of /root/client, in which a test keeps the settings of etcdctl.
func (d debian) run(script string) harness.Outcome {
	return d.machine.Run(`cd /srv; exec 2>&1; set -a
DEBIAN_FRONTEND=noninteractive ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m
[ ! -e /root/client ] || . /root/client
` + script)
}

func (d debian) must(script string) string {
	d.t.Helper()
	o := d.run(script)
	if o.Status != 0 {
		d.t.Fatalf("%s\nstatus %d: %s%s\n%s", script, o.Status, o.Stdout, o.Stderr, d.run("journalctl -n 20").Stdout)
	}
	return strings.TrimSpace(o.Stdout)
}

func (d debian) mustPrint(want, script string) {
	d.t.Helper()
	if got := d.must(script); got != want {
		d.t.Fatalf("%s\nprints %q, not %q", script, got, want)
	}
}

func (d debian) mustMention(text, script string) {
	d.t.Helper()
	if got := d.must(script); !strings.Contains(got, text) {
		d.t.Fatalf("%s\ndoes not print %q:\n%s", script, text, got)
	}
}

func (d debian) await(script string) {
	d.t.Helper()
	harness.Await(d.t, script, func() error {
		if o := d.run(script); o.Status != 0 {
			return errors.New(o.Stdout)
		}
		return nil
	})
}

// commandsOf returns the first block of shell commands below a heading of the manual's page about packages.
func commandsOf(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(harness.Root(), "docs", "operating", "packages.md"))
	harness.Must(t, err)
	_, section, _ := strings.Cut(string(page), "## "+heading+"\n")
	_, block, _ := strings.Cut(section, "```sh\n")
	commands, _, found := strings.Cut(block, "```")
	if !found {
		t.Fatalf("packages.md has no commands below %q", heading)
	}
	return commands
}
