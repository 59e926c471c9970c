package kubeadm

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
	"sigs.k8s.io/yaml"
)

// node is a control plane node. The nodes share a machine, so each has its own directory and its own
// two ports of 127.0.0.1. Nothing else is changed in kubeadm's command line or in the manual's commands.
type node struct {
	t              *testing.T
	name, ip, root string
	local          *strings.Replacer
	member         *harness.Process
	api            *kube.APIServer
}

// newNodes has kubeadm write the certificates of so many nodes.
func newNodes(t *testing.T, count int) []*node {
	var nodes []*node
	for i := 1; i <= count; i++ {
		n := &node{t: t, name: fmt.Sprint("m", i), ip: fmt.Sprint("10.0.0.", i), root: t.TempDir()}
		n.local = strings.NewReplacer(
			"/etc/kubernetes", n.root+"/etc/kubernetes", "/var/lib/etcd", n.root+"/var/lib/etcd",
			"127.0.0.1:2379", harness.ReserveAddress(t), "127.0.0.1:2381", harness.ReserveAddress(t))
		n.configure("")
		if i == 1 {
			n.kubeadm("certs", "etcd-ca")
		} else {
			harness.Must(t, os.MkdirAll(n.pki("etcd"), 0o700))
			harness.MustRun(t, "cp", nodes[0].pki("etcd/ca.crt"), nodes[0].pki("etcd/ca.key"), n.pki("etcd"))
		}
		for _, certificate := range []string{"etcd-server", "etcd-peer", "etcd-healthcheck-client", "apiserver-etcd-client"} {
			n.kubeadm("certs", certificate)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (n *node) pki(file string) string { return n.local.Replace("/etc/kubernetes/pki/" + file) }

// configure names all that kubeadm would otherwise look up, and adds keys to the ClusterConfiguration.
func (n *node) configure(keys string) {
	harness.Must(n.t, os.WriteFile(filepath.Join(n.root, "kubeadm.yaml"), fmt.Appendf(nil, `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {name: %s, criSocket: "unix:///none"}
localAPIEndpoint: {advertiseAddress: %s}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.0
%s`, n.name, n.ip, keys), 0o600))
}

// kubeadm runs a phase of `kubeadm init`, with the node's directory as its root.
func (n *node) kubeadm(phase ...string) {
	n.t.Helper()
	command := []string{"env", "-i", harness.Installed(n.t, "kubernetes", "kubeadm"), "--rootfs=" + n.root, "init", "phase"}
	harness.Succeeded(n.t, harness.Run(patience, "", nil, append(append(command, phase...), "--config=/kubeadm.yaml")...))
}

func (n *node) writeManifest(keys string) {
	n.configure(keys)
	n.kubeadm("etcd", "local")
}

type container struct {
	Image        string
	Command      []string
	StartupProbe struct{ HTTPGet struct{ Host, Path string } }
	Ports        []struct{ ContainerPort int }
}

func (n *node) manifest() container {
	text, err := os.ReadFile(n.local.Replace("/etc/kubernetes/manifests/etcd.yaml"))
	harness.Must(n.t, err)
	var pod struct {
		Spec struct{ Containers []container }
	}
	harness.Must(n.t, yaml.Unmarshal(text, &pod))
	return pod.Spec.Containers[0]
}

// restartMember does what the kubelet does when the manifest has changed or the member has ended.
func (n *node) restartMember() {
	if n.member != nil {
		n.member.Signal(syscall.SIGTERM)
		if !n.member.AwaitExit(30 * time.Second) {
			n.kill()
		}
	}
	c := n.manifest()
	var command []string
	switch {
	case c.Image == kvorumImage():
		command = append(command, harness.Subject())
	case strings.Contains(c.Image, "/etcd:3.6."):
		command = append(command, os.Getenv("KVORUM_KUBEADM_ETCD"))
	default:
		n.t.Fatalf("there is no image %s", c.Image)
	}
	for _, flag := range c.Command[1:] {
		command = append(command, n.local.Replace(flag))
	}
	process := harness.Launch(n.t, command, nil, filepath.Join(n.root, "etcd.log"))
	n.t.Cleanup(func() { process.LogOnFailure(n.t, n.name+" with "+c.Image) })
	n.member = process
}

func (n *node) kill() {
	n.member.Signal(syscall.SIGKILL)
	n.member.AwaitExit(patience)
}

func (n *node) awaitStartupProbe() {
	c := n.manifest()
	url := n.local.Replace(fmt.Sprintf("http://%s:%d%s", c.StartupProbe.HTTPGet.Host, c.Ports[0].ContainerPort, c.StartupProbe.HTTPGet.Path))
	harness.Await(n.t, url, func() error {
		if !n.member.Running() {
			n.t.Fatalf("%s has ended", n.name)
		}
		response, err := (&http.Client{Timeout: 15 * time.Second}).Get(url)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("status %s", response.Status)
		}
		return nil
	})
}

func (n *node) endpoint() string { return n.local.Replace("https://127.0.0.1:2379") }

func (n *node) clientFiles() certs.Files {
	return certs.Files{CA: n.pki("etcd/ca.crt"), Cert: n.pki("apiserver-etcd-client.crt"), Key: n.pki("apiserver-etcd-client.key")}
}

// startAPIServer gives the API server only the node's own member, as kubeadm does.
func (n *node) startAPIServer() {
	n.api = kube.Start(n.t, kube.Options{
		Etcd: []string{n.endpoint()}, EtcdTLS: n.clientFiles(),
		Flags: []string{"--feature-gates=APIServerIdentity=false"}, // the identity is derived from the host name
	})
}

func (n *node) connect() *clientv3.Client {
	config, err := n.clientFiles().ClientConfig()
	harness.Must(n.t, err)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{n.endpoint()}, TLS: config, Logger: zap.NewNop()})
	harness.Must(n.t, err)
	n.t.Cleanup(func() { client.Close() })
	return client
}

// shell runs commands after the manual's variables.
func (n *node) shell(stdin, commands string) harness.Outcome {
	script := n.local.Replace(manual(n.t, "ETCDCTL_ENDPOINTS") + commands)
	return harness.Run(patience, stdin, nil, "bash", "-euo", "pipefail", "-c", script)
}
