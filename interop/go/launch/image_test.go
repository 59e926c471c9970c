package launch

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const pki = "/etc/kubernetes/pki/etcd"

// kubeadmCommand is that of kubeadm's static pod for etcd, on a node at 127.0.0.2.
var kubeadmCommand = []string{
	"etcd",
	"--advertise-client-urls=https://127.0.0.2:2379",
	"--cert-file=" + pki + "/server.crt",
	"--client-cert-auth=true",
	"--data-dir=/var/lib/etcd",
	"--feature-gates=InitialCorruptCheck=true",
	"--initial-advertise-peer-urls=https://127.0.0.2:2380",
	"--initial-cluster=node=https://127.0.0.2:2380",
	"--key-file=" + pki + "/server.key",
	"--listen-client-urls=https://127.0.0.1:2379,https://127.0.0.2:2379",
	"--listen-metrics-urls=http://127.0.0.1:2381",
	"--listen-peer-urls=https://127.0.0.2:2380",
	"--name=node",
	"--peer-cert-file=" + pki + "/peer.crt",
	"--peer-client-cert-auth=true",
	"--peer-key-file=" + pki + "/peer.key",
	"--peer-trusted-ca-file=" + pki + "/ca.crt",
	"--snapshot-count=10000",
	"--trusted-ca-file=" + pki + "/ca.crt",
	"--watch-progress-notify-interval=5s",
}

// kubeadmPod has the two volumes as kubeadm leaves them: for one user's eyes.
func kubeadmPod(t *testing.T, user int) pod {
	t.Helper()
	certificates, data := t.TempDir(), t.TempDir()
	sh(t, `cd "$1"
issue() { name=$1; shift; openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$name" -keyout "$name.key" -out "$name.crt" "$@"; }
issue ca
for holder in server peer healthcheck-client; do
  issue "$holder" -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,IP:127.0.0.2
done
chmod 700 "$2"
chown -R "$3:$3" "$1" "$2"`, certificates, data, fmt.Sprint(user))
	return pod{kubeadmCommand, user, map[string]string{pki: certificates, "/var/lib/etcd": data}, 512 << 20}
}

// etcdctlIn runs the image's own etcdctl, as `kubectl exec` does.
func etcdctlIn(t *testing.T, c container, words ...string) string {
	t.Helper()
	return c.exec(t, append([]string{
		"etcdctl", "--endpoints=https://127.0.0.1:2379", "--dial-timeout=2m", "--command-timeout=2m",
		"--cacert=" + pki + "/ca.crt", "--cert=" + pki + "/healthcheck-client.crt", "--key=" + pki + "/healthcheck-client.key",
	}, words...)...)
}

func TestTheImageRunsThePodOfKubeadm(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "openssl")
	needsContainers(t)
	image := filepath.Join(t.TempDir(), "an image.tar")
	sh(t, `"$@"`, filepath.Join(harness.Root(), "dist", "image"), archive(t), image)
	sh(t, `tar -xOf "$1" index.json | grep -F "\"$2\""`, image, kube.ImageName(t))
	bundle := unpackImage(t, image)
	t.Run("as the image's user", func(t *testing.T) { mustServeIn(t, kubeadmPod(t, 0), bundle) })
	t.Run("as nobody", func(t *testing.T) { mustServeIn(t, kubeadmPod(t, nobody), bundle) })
	for volume, member := range map[string]string{"/var/lib/etcd": "default.etcd/member", "/default.etcd": "member"} {
		t.Run("without --data-dir, the data is on a volume at "+volume, func(t *testing.T) {
			data := t.TempDir()
			harness.Must(t, os.Chown(data, nobody, nobody))
			c := pod{[]string{"etcd"}, nobody, map[string]string{volume: data}, 512 << 20}.run(t, bundle)
			c.awaitProbe(t, "http://127.0.0.1:2379/readyz")
			_, err := os.Stat(filepath.Join(data, member, "wal"))
			harness.Must(t, err)
			if path := c.exec(t, "etcdctl", "lock", "job", "--", "sh", "-c", "echo $PATH $LC_ALL"); path != "/usr/local/bin:/bin\n" {
				t.Errorf("the environment of a command under a lock has %q", path)
			}
		})
	}
}

// The command and the variables are those that etcd-operator gives its first pod, with other listen addresses.
func TestTheImageRunsThePodOfEtcdOperator(t *testing.T) {
	harness.LongTier(t)
	needsContainers(t)
	const host = "kvorum-0.kvorum.default.svc.cluster.local"
	image, hosts, data := filepath.Join(t.TempDir(), "image.tar"), filepath.Join(t.TempDir(), "hosts"), t.TempDir()
	sh(t, `"$@"`, filepath.Join(harness.Root(), "dist", "image"), archive(t), image)
	harness.Must(t, os.WriteFile(hosts, []byte("127.0.0.1 "+host+"\n"), 0o644))
	c := pod{[]string{
		"env", "ETCD_DATA_DIR=/var/lib/etcd", "ETCD_INITIAL_CLUSTER_STATE=new", "ETCD_INITIAL_CLUSTER=kvorum-0=http://" + host + ":12380",
		"/usr/local/bin/etcd", "--name=kvorum-0",
		"--listen-peer-urls=http://127.0.0.1:12380", "--initial-advertise-peer-urls=http://" + host + ":12380",
		"--listen-client-urls=http://127.0.0.1:12379", "--advertise-client-urls=http://" + host + ":12379",
	}, 0, map[string]string{"/etc/hosts": hosts, "/var/lib/etcd": data}, 512 << 20}.run(t, unpackImage(t, image))
	c.awaitProbe(t, "http://127.0.0.1:12379/readyz")
	c.exec(t, "etcdctl", "--endpoints="+host+":12379", "--dial-timeout=2m", "--command-timeout=2m", "endpoint", "health", "--cluster")
	harness.Glob(t, filepath.Join(data, "member", "wal", "*.wal"))
}

func mustServeIn(t *testing.T, p pod, bundle string) {
	c := p.run(t, bundle)
	c.awaitProbe(t, "http://127.0.0.1:2381/readyz")
	c.awaitProbe(t, "http://127.0.0.1:2381/livez")
	if java := c.exec(t, "cat", "/proc/1/cmdline"); !strings.Contains(java, fmt.Sprint("kvorum.memory.limit=", p.memoryBytes)) {
		t.Errorf("it does not go by its limit: %q", java)
	}
	etcdctlIn(t, c, "put", "greeting", "hello")
	const backup = "/var/lib/etcd/säkerhet.db" // a name that takes the locale
	etcdctlIn(t, c, "snapshot", "save", backup)
	c.exec(t, "etcdutl", "snapshot", "status", backup)

	// The first process of a container cannot end by its own signal, as others do.
	c.Signal(syscall.SIGTERM)
	if !c.AwaitExit(patience) {
		t.Fatal("it goes on after SIGTERM")
	}
	if c.Status() != 0 {
		t.Errorf("status %d after SIGTERM", c.Status())
	}
	for line := range strings.Lines(c.Output()) {
		if !strings.HasPrefix(line, "{") {
			t.Errorf("not a line of the log: %s", line)
		}
	}

	c = p.run(t, bundle)
	c.awaitProbe(t, "http://127.0.0.1:2381/readyz")
	if got := etcdctlIn(t, c, "get", "greeting"); got != "greeting\nhello\n" {
		t.Errorf("the next container has %q", got)
	}
}
