package launch

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

// object is a piece of JSON.
type object = map[string]any

// pod is what a kubelet adds to an image. The root is read-only, and the network
// a loopback of its own.
type pod struct {
	command     []string
	user        int
	volumes     map[string]string // directories of this machine, by where they appear
	memoryBytes int
}

// container is a pod that runc runs.
type container struct {
	*harness.Process
	id, bundle string
}

// needsContainers skips a test where runc cannot run this machine's own `true`
// under a limit, so that any later failure is the image's.
func needsContainers(t *testing.T) {
	t.Helper()
	harness.Needs(t, "umoci", "runc", "nsenter", "curl")
	harness.NeedsNamespaces(t)
	dir := t.TempDir()
	sh(t, `cd "$1"; umoci init --layout empty; umoci new --image empty; umoci unpack --image empty bundle
ln -s usr/lib usr/lib64 bundle/rootfs`, dir)
	trial := pod{command: []string{"/usr/bin/true"}, volumes: map[string]string{"/usr": "/usr"}, memoryBytes: 64 << 20}
	if c := trial.run(t, filepath.Join(dir, "bundle")); !c.AwaitExit(patience) || c.Status() != 0 {
		t.Skipf("needs a machine on which runc can run a container with a memory limit: %s", c.Output())
	}
}

// unpackImage has umoci, which checks every digest, make a runtime bundle of an image archive.
func unpackImage(t *testing.T, image string) string {
	t.Helper()
	dir := t.TempDir()
	sh(t, `cd "$2"; mkdir layout; tar -xf "$1" -C layout; umoci unpack --image "layout:$(umoci ls --layout layout)" bundle`, image, dir)
	return filepath.Join(dir, "bundle")
}

// configuration is that of a bundle with the pod's wishes.
func (p pod) configuration(t *testing.T, bundle string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(bundle, "config.json"))
	harness.Must(t, err)
	var spec object
	harness.Must(t, json.Unmarshal(text, &spec))
	spec["root"] = object{"path": filepath.Join(bundle, "rootfs"), "readonly": true}
	spec["linux"].(object)["resources"] = object{"memory": object{"limit": p.memoryBytes}}
	process := spec["process"].(object)
	process["args"], process["terminal"], process["capabilities"] = p.command, false, object{}
	process["env"] = append(process["env"].([]any), mustUseCache)
	if p.user != 0 {
		process["user"] = object{"uid": p.user, "gid": p.user}
	}
	for inside, outside := range p.volumes {
		spec["mounts"] = append(spec["mounts"].([]any), object{"destination": inside, "source": outside, "options": []string{"bind"}})
	}
	text, err = json.Marshal(spec)
	harness.Must(t, err)
	return text
}

func (p pod) run(t *testing.T, bundle string) container {
	t.Helper()
	c := container{id: fmt.Sprintf("kvorum-%x", rand.Uint64()), bundle: t.TempDir()}
	harness.Must(t, os.WriteFile(c.path("config.json"), p.configuration(t, bundle), 0o644))
	c.Process = harness.Launch(t, c.runc("run", "--bundle", c.bundle, "--pid-file", c.path("pid"), c.id), nil, c.path("log"))
	t.Cleanup(func() {
		harness.Run(patience, "", nil, c.runc("delete", "--force", c.id)...)
		if t.Failed() {
			t.Logf("log of the container:\n%s", c.Output())
		}
	})
	return c
}

func (c container) path(name string) string { return filepath.Join(c.bundle, name) }

func (c container) runc(words ...string) []string {
	return append([]string{"runc", "--root", c.path("state")}, words...)
}

// exec runs a command in the container, which must succeed, and returns what it printed.
func (c container) exec(t *testing.T, command ...string) string {
	t.Helper()
	return sh(t, `"$@"`, append(c.runc("exec", c.id), command...)...)
}

// awaitProbe waits until a URL in the container's network answers with success.
func (c container) awaitProbe(t *testing.T, url string) {
	t.Helper()
	harness.Await(t, url, func() error {
		if !c.Running() {
			t.Fatalf("the container has ended with status %d", c.Status())
		}
		pid, err := os.ReadFile(c.path("pid"))
		if err != nil {
			return err
		}
		if o := harness.Run(patience, "", nil, "nsenter", "--net", "--target", string(pid), "curl", "--noproxy", "*", "-fsS", url); o.Status != 0 {
			return fmt.Errorf("status %d: %s", o.Status, o.Stderr)
		}
		return nil
	})
}
