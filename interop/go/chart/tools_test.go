package chart

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const patience = 2 * time.Minute

// object is a piece of JSON.
type object = map[string]any

func toJSON(t *testing.T, value any) []byte {
	t.Helper()
	text, err := json.Marshal(value)
	harness.Must(t, err)
	return text
}

// write creates a file, and returns its path.
func write(t *testing.T, dir, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(dir, name)
	harness.Must(t, os.WriteFile(path, content, 0o644))
	return path
}

func refused(t *testing.T, o harness.Outcome, message string) {
	t.Helper()
	if o.Status == 0 || !strings.Contains(o.Stderr, message) {
		t.Fatalf("want a failure with %q, got status %d:\n%s", message, o.Status, o.Stderr)
	}
}

func sh(t *testing.T, script string, arguments ...string) string {
	t.Helper()
	return harness.MustRun(t, append([]string{"sh", "-euc", script, "sh"}, arguments...)...)
}

func chartDir() string { return filepath.Join(harness.Root(), "dist", "chart") }

// helm runs Helm without the user's environment, which may name a real cluster.
func helm(t *testing.T, kubeconfig string, words ...string) harness.Outcome {
	t.Helper()
	command := []string{"env", "-i", "PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), harness.Installed(t, "helm", "helm"), "--kubeconfig=" + kubeconfig}
	return harness.Run(patience, "", nil, append(command, words...)...)
}

// isolated runs a test of the long tier in a network with a bridge for pods.
func isolated(t *testing.T, test func()) {
	harness.LongTier(t)
	if harness.IsIsolated(t) {
		sh(t, `ip link set lo up; ip link add name pods address 02:00:00:00:00:01 type bridge
ip address add "$1/24" dev pods; ip link set pods up`, nodeIP)
		test()
		return
	}
	harness.NeedsNamespaces(t)
	harness.Needs(t, "ip", "nsenter", "runc", "umoci", harness.Installed(t, "helm", "helm"),
		harness.Installed(t, "kubernetes", "kube-apiserver"), harness.Installed(t, "kubernetes", "kube-controller-manager"))
	harness.RunIsolated(t, "KVORUM_IMAGE_DIR="+unpackImage(t), "KVORUM_CRD_DIR="+downloadCRDs(t))
}

// imageDir is shared by the tests, because building the image is slow.
var imageDir string

func TestMain(m *testing.M) {
	m.Run()
	os.RemoveAll(imageDir)
}

// unpackImage returns a directory with the image's layout and its runtime bundle.
func unpackImage(t *testing.T) string {
	t.Helper()
	if imageDir != "" {
		return imageDir
	}
	dir := t.TempDir()
	sh(t, `image=${KVORUM_IMAGE:-$("$1/dist/image" "$1"/dist/target/kvorum-*.tar.gz "$2/image.tar")}
mkdir "$2/layout"; tar -xf "$image" -C "$2/layout"; cd "$2"
umoci unpack --image "layout:$(umoci ls --layout layout)" bundle`, harness.Root(), dir)
	shared, err := os.MkdirTemp("", "kvorum-image")
	harness.Must(t, err)
	sh(t, `mv "$1/layout" "$1/bundle" "$2"`, dir, shared)
	imageDir = shared
	return imageDir
}
