package kubeadm

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const patience = 2 * time.Minute

type object = kube.Object

type metadata struct{ Name, UID, ResourceVersion string }

// isolated runs a test of the long tier in a network with the nodes' addresses.
// prepare runs outside, and returns more variables for the child.
func isolated(t *testing.T, prepare func() []string, test func()) {
	harness.LongTier(t)
	if harness.IsIsolated(t) {
		// A member checks a peer's address against its certificate, and all of kubeadm's name 127.0.0.1.
		harness.MustRun(t, "sh", "-ec", "ip link set lo up; ip route add local 10.0.0.0/24 dev lo src 127.0.0.1")
		test()
		return
	}
	harness.NeedsNamespaces(t)
	harness.Needs(t, "ip")
	for _, name := range []string{"kubeadm", "kube-apiserver", "kube-controller-manager"} {
		harness.Installed(t, "kubernetes", name)
	}
	harness.RunIsolated(t, append(prepare(), "KVORUM_IMAGE_NAME="+kube.ImageName(t))...)
}

// kvorumImage is the name that dist/image gives to the image.
func kvorumImage() string { return os.Getenv("KVORUM_IMAGE_NAME") }

// manual returns the one block of code on the page that contains a text, with the version filled in.
func manual(t *testing.T, text string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(harness.Root(), "docs", "operating", "kubernetes-store.md"))
	harness.Must(t, err)
	var found []string
	for _, block := range regexp.MustCompile("(?ms)^( *)```\\w+(\n.*?\n) *```").FindAllStringSubmatch(string(page), -1) {
		if strings.Contains(block[2], text) {
			found = append(found, strings.ReplaceAll(block[2], "\n"+block[1], "\n"))
		}
	}
	if len(found) != 1 {
		t.Fatalf("%d blocks of the manual contain %q", len(found), text)
	}
	_, version, _ := strings.Cut(kvorumImage(), "-kvorum.")
	return strings.ReplaceAll(found[0], "VERSION", version)
}
