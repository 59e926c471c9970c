package secure

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// deliveries are shell commands that offer the file $file under another $name. $dir is an empty directory.
var deliveries = map[string]string{
	"pipe":         `exec {fd}< <(cat "$file"); name=/dev/fd/$fd`,
	"named pipe":   `name=$dir/pipe; mkfifo "$name"; timeout 60 cp "$file" "$name" &>/dev/null &`,
	"deleted file": `cp "$file" "$dir/f"; exec {fd}<"$dir/f"; rm "$dir/f"; name=/dev/fd/$fd`,
	"stdin": `name=$file
case $argument in *key*) [ "$file" != "${piped:=$file}" ] || { exec < <(cat "$file"); name=/dev/stdin; } ;; esac`,
	"Kubernetes volume": `mkdir "$dir/..1"; cp "$file" "$dir/..1/f"; ln -s ..1 "$dir/..data"
name=$dir/f; ln -s ..data/f "$name"`,
}

// delivering returns a program that runs another, and delivers each file that an argument names as <PATH>.
func delivering(t *testing.T, delivery, program string) string {
	script := filepath.Join(t.TempDir(), "deliver")
	text := fmt.Sprintf(`#!/bin/bash
for argument; do
  while [[ $argument =~ \<([^\>]+)\> ]]; do
    file=${BASH_REMATCH[1]} dir=$(mktemp -d "$0.XXXXXX")
    %s
    argument=${argument/"<$file>"/$name}
  done
  arguments+=("$argument")
done
exec '%s' "${arguments[@]}"
`, delivery, program)
	if err := os.WriteFile(script, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	return script
}

func fileWith(t *testing.T, content string) string {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// secrets runs programs that get all their files by one kind of delivery.
type secrets struct {
	t        *testing.T
	delivery string
	files    *strings.Replacer
}

func forEachDelivery(t *testing.T, test func(s secrets)) {
	for name, delivery := range deliveries {
		t.Run(name, func(t *testing.T) {
			if name != "pipe" {
				harness.LongTier(t)
			}
			if harness.SubjectIsReal() && (strings.HasSuffix(name, "pipe") || name == "stdin") {
				t.Skip("etcd reads a pipe twice")
			}
			ca := newAuthority(t, "ca")
			own := ca.issue(t, "", loopback, nil)
			test(secrets{t, delivery, strings.NewReplacer(
				"=CA", "=<"+ca.File+">", "=CERT", "=<"+own.Cert+">", "=KEY", "=<"+own.Key+">",
				"=CRL", "=<"+ca.revoke(t, ca.issue(t, "revoked", nil, nil))+">",
				"=SECRET", "=<"+fileWith(t, strings.Repeat("5a", 32))+">")})
		})
	}
}

func (s secrets) words(line string) []string { return strings.Fields(s.files.Replace(line)) }

const (
	serverFiles = " --cert-file=CERT --key-file=KEY --trusted-ca-file=CA --client-crl-file=CRL "
	clientFiles = " --cacert=CA --cert=CERT --key=KEY "
)

func (s secrets) start(flags string) *harness.Member {
	m := overTLS(s.t, "ours", delivering(s.t, s.delivery, harness.Subject()), s.words(serverFiles+flags)...)
	m.Start(s.t)
	return m
}

func (s secrets) run(tool, line string) harness.Outcome {
	program := delivering(s.t, s.delivery, harness.SubjectTool(tool))
	return harness.Run(patience, "", nil, append([]string{program}, s.words(line)...)...)
}

func (s secrets) mustRun(tool, line string) string {
	s.t.Helper()
	o := s.run(tool, line)
	if o.Status != 0 {
		s.t.Fatalf("%s %s: %+v", tool, line, o)
	}
	return o.Stdout
}

func (s secrets) etcdctl(endpoint, line string) string {
	s.t.Helper()
	return s.mustRun("etcdctl", "--dial-timeout=30s --command-timeout=30s --endpoints=https://"+endpoint+clientFiles+line)
}

func TestTheKeysOfABackupNeedNotBePlainFiles(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("etcd has no continuous backup")
	}
	forEachDelivery(t, func(s secrets) {
		url := "file://" + s.t.TempDir()
		backup := " --backup-key-file=SECRET --backup-url=" + url
		m := s.start(backup + " --backup-interval=50ms")
		s.etcdctl(m.Endpoint(), "put k first")
		s.etcdctl(m.Endpoint(), "put k second")
		harness.Await(s.t, "the backup has the first put", func() error {
			if o := s.run("etcdutl", "backup export --revision=2 --key-file=SECRET "+url+" "+s.t.TempDir()+"/db"); o.Status != 0 {
				return fmt.Errorf("%+v", o)
			}
			return nil
		})
		s.etcdctl(m.Endpoint(), "compact 3")
		if diff := s.etcdctl(m.Endpoint(), "diff k --from=2"+backup); !strings.Contains(diff, "first") {
			s.t.Errorf("not the value from the backup: %s", diff)
		}
	})
}

func TestTheFilesOfAMemberAndAProxyNeedNotBePlainFiles(t *testing.T) {
	harness.LongTier(t)
	forEachDelivery(t, func(s secrets) {
		m := s.start("--client-cert-file=CERT --client-key-file=KEY --auth-token=jwt,sign-method=ES256,priv-key=KEY")
		proxy := harness.ReserveAddress(s.t)
		line := append([]string{delivering(s.t, s.delivery, harness.Subject())}, s.words(
			"grpc-proxy start --listen-addr="+proxy+" --endpoints=https://"+m.Endpoint()+serverFiles+clientFiles)...)
		process := harness.Launch(s.t, line, nil, filepath.Join(s.t.TempDir(), "log"))
		if err := process.AwaitLog("started gRPC proxy", patience); err != nil {
			s.t.Fatalf("%v\n%s", err, process.Output())
		}
		for _, line := range []string{"user add root:pw", "auth enable", "--user=root:pw put k v"} {
			s.etcdctl(m.Endpoint(), line)
		}
		s.etcdctl(proxy, "--user=root:pw get k")
	})
}

func TestTheFilesOfPeersAndOfDiscoveryNeedNotBePlainFiles(t *testing.T) {
	harness.LongTier(t)
	forEachDelivery(t, func(s secrets) {
		registry := s.start("")
		s.etcdctl(registry.Endpoint(), "put /_etcd/registry/token/_config/size 2")
		var members []*harness.Member
		for _, name := range []string{"a", "b"} {
			m := harness.NewMember(s.t, name, delivering(s.t, s.delivery, harness.Subject()))
			url := fmt.Sprintf("https://127.0.0.1:%d", m.PeerPort)
			m.Flags = s.words("--name=" + name + " --listen-peer-urls=" + url + " --initial-advertise-peer-urls=" + url + `
				--peer-cert-file=CERT --peer-key-file=KEY --peer-client-cert-file=CERT --peer-client-key-file=KEY
				--peer-trusted-ca-file=CA --peer-crl-file=CRL --peer-client-cert-auth
				--discovery-cacert=CA --discovery-cert=CERT --discovery-key=KEY --discovery-dial-timeout=30s
				--initial-cluster= --discovery-token=token --discovery-endpoints=https://` + registry.Endpoint())
			members = append(members, m)
		}
		harness.StartAll(s.t, members...)
		run(s.t, members[0], "put", "k", "v")
	})
}
