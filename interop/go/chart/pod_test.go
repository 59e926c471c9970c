package chart

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"kvorum.dev/interop/harness"
)

// pod is a network namespace in which runc runs the container of a manifest.
type pod struct {
	manifest
	api     *apiServer
	ip, dir string
	mounts  []any
	sandbox *exec.Cmd // holds the network namespace

	process  *harness.Process
	prober   *prober
	ready    bool      // as reported to the API server
	mayExit  bool      // otherwise an exit fails the test
	deadline time.Time // the end of the grace period, once the pod terminates
}

func startPod(api *apiServer, m manifest, ip string, mounts []any) *pod {
	t := api.t
	p := &pod{manifest: m, api: api, ip: ip, dir: t.TempDir(), sandbox: exec.Command("sleep", "infinity")}
	p.sandbox.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	harness.Must(t, p.sandbox.Start())
	sh(t, `ip link add name "pod$1" type veth peer name eth0 netns "$1"; ip link set "pod$1" master pods up
nsenter --net --target "$1" sh -ec "ip link set lo up; ip address add $2/24 dev eth0; ip link set eth0 up"`,
		strconv.Itoa(p.sandbox.Process.Pid), ip)
	hosts := fmt.Appendf(nil, "127.0.0.1 localhost\n%s %s %s\n", ip, p.host(), m.Spec.Hostname)
	resolver := fmt.Appendf(nil, "nameserver %s\nsearch %s svc.%s %[3]s\noptions ndots:5\n", nodeIP, serviceDomain, clusterDomain)
	p.mounts = append(mounts,
		bind(write(t, p.dir, "hosts", hosts), "/etc/hosts", true),
		bind(write(t, p.dir, "resolv.conf", resolver), "/etc/resolv.conf", true))
	p.startContainer()
	return p
}

func bind(source, destination string, readOnly bool) object {
	options := []string{"bind"}
	if readOnly {
		options = append(options, "ro")
	}
	return object{"source": source, "destination": destination, "options": options}
}

func (p *pod) host() string { return p.Spec.Hostname + "." + p.Spec.Subdomain + "." + serviceDomain }
func (p *pod) path() string { return core + "/pods/" + p.Metadata.Name }

func (p *pod) runc(words ...string) []string {
	return append([]string{"runc", "--root", filepath.Join(p.dir, "state")}, words...)
}

func (p *pod) startContainer() {
	t := p.api.t
	write(t, p.dir, "config.json", p.runtimeConfig(p.api, fmt.Sprintf("/proc/%d/ns/net", p.sandbox.Process.Pid), p.mounts))
	p.process = harness.Launch(t, p.runc("run", "--bundle", p.dir, p.Metadata.UID), nil, filepath.Join(p.dir, "log"))
	p.prober = startProber(t.Context(), p.Spec.Containers[0], p.ip)
	p.report(false)
}

func (p *pod) report(ready bool) {
	p.ready = ready
	condition := object{"type": "Ready", "status": "False", "lastTransitionTime": time.Now().Format(time.RFC3339)}
	if ready {
		condition["status"] = "True"
	}
	p.api.Patch(p.path()+"/status", object{"status": object{"phase": "Running", "podIP": p.ip, "conditions": []object{condition}}})
}

// sync reports the readiness. Where a kubelet would restart the container, the test fails.
func (p *pod) sync() {
	running := p.process.Running()
	if !running && !p.mayExit {
		p.api.t.Fatalf("%s has exited with status %d", p.Metadata.Name, p.process.Status())
	}
	if running && p.prober.dead.Load() {
		p.api.t.Fatalf("%s has failed its startup or liveness probe", p.Metadata.Name)
	}
	if ready := running && p.prober.ready.Load(); ready != p.ready {
		p.report(ready)
	}
}

// terminate takes the next step of a graceful deletion.
func (p *pod) terminate() {
	switch {
	case p.deadline.IsZero():
		p.deadline = time.Now().Add(time.Duration(p.Spec.TerminationGracePeriodSeconds) * time.Second)
		p.process.Signal(syscall.SIGTERM)
		p.report(false)
	case !p.process.Running():
		p.api.Delete(p.path() + "?gracePeriodSeconds=0")
	case time.Now().After(p.deadline):
		p.api.t.Fatalf("%s has not stopped within its grace period", p.Metadata.Name)
	}
}

// remove disconnects the pod first, so that the other pods get no notice.
func (p *pod) remove() {
	p.prober.stop()
	sh(p.api.t, `ip link delete "pod$1"`, strconv.Itoa(p.sandbox.Process.Pid))
	harness.Run(patience, "", nil, p.runc("delete", "--force", p.Metadata.UID)...)
	p.process.AwaitExit(patience)
	p.sandbox.Process.Kill()
	p.sandbox.Wait()
}

// exec is `kubectl exec -i`.
func (p *pod) exec(stdin string, command ...string) harness.Outcome {
	return harness.Run(patience, stdin, nil, append(p.runc("exec", p.Metadata.UID), command...)...)
}

// run is exec for a command that must succeed.
func (p *pod) run(command ...string) string {
	p.api.t.Helper()
	return harness.Succeeded(p.api.t, p.exec("", command...))
}
