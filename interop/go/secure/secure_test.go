package secure

import (
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const patience = 60 * time.Second

var loopback = []string{"127.0.0.1", "localhost"}

// overTLS prepares a member whose clients come over https.
func overTLS(t *testing.T, name, binary string, flags ...string) *harness.Member {
	t.Helper()
	m := harness.NewMember(t, name, binary)
	m.Flags = append([]string{
		"--listen-client-urls=https://" + m.Endpoint(), "--advertise-client-urls=https://" + m.Endpoint(),
	}, flags...)
	return m
}

// over runs an etcdctl over TLS.
func over(tool string, m *harness.Member, timeout time.Duration, words ...string) harness.Outcome {
	common := []string{
		tool, "--endpoints=https://" + m.Endpoint(), fmt.Sprintf("--dial-timeout=%v", timeout), fmt.Sprintf("--command-timeout=%v", timeout),
	}
	return harness.Run(2*patience, "", nil, append(common, words...)...)
}

func mustServe(t *testing.T, m *harness.Member, words ...string) string {
	t.Helper()
	o := over(harness.Tool("etcdctl"), m, patience, words...)
	if o.Status != 0 {
		t.Fatalf("%s refuses etcdctl %v:\n%s%s\n%s", m.Name, words, o.Stdout, o.Stderr, m.LogTail(5))
	}
	return o.Stdout
}

func TestBothLetTheSameClientsIn(t *testing.T) {
	ca, stranger := newAuthority(t, "ca"), newAuthority(t, "stranger")
	server := ca.issue(t, "server", loopback, nil)
	revoked := ca.issue(t, "revoked", nil, nil)
	cases := []struct {
		name    string
		shown   pair
		refusal *regexp.Regexp // nil for a client that is let in
	}{
		{"a client that the authority vouches for", ca.issue(t, "alice", nil, nil), nil},
		{"one of another authority", stranger.issue(t, "alice", nil, nil), regexp.MustCompile("signed by unknown authority")},
		{"one whose certificate has expired", ca.issue(t, "alice", nil, func(c *x509.Certificate) {
			c.NotAfter = time.Now().Add(-time.Second)
		}), regexp.MustCompile("certificate has expired")},
		{"one whose certificate is for servers alone", ca.issue(t, "alice", nil, func(c *x509.Certificate) {
			c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
		}), regexp.MustCompile("incompatible key usage")},
		{"one whose certificate was taken back", revoked, isRevoked},
	}
	crl := ca.revoke(t, revoked)
	for _, m := range []*harness.Member{
		overTLS(t, "real", harness.Reference()), overTLS(t, "ours", harness.Subject()),
	} {
		m.Flags = append(m.Flags, "--cert-file="+server.Cert, "--key-file="+server.Key,
			"--trusted-ca-file="+ca.File, "--client-cert-auth", "--client-crl-file="+crl)
		m.Start(t)
		for _, c := range cases {
			for _, tool := range harness.Both("etcdctl") {
				mustFare(t, c.name, tool, m, c.refusal, "--cacert="+ca.File, "--cert="+c.shown.Cert, "--key="+c.shown.Key, "get", "a")
			}
		}
		if !strings.Contains(m.LogTail(200), "rejected connection on client endpoint") {
			t.Errorf("%s does not say whom it has refused", m.Name)
		}
	}
}

// TestBothToolsTrustTheSameServers has them meet a server that shows a
// certificate of an authority they know, and of one they do not.
func TestBothToolsTrustTheSameServers(t *testing.T) {
	ca, stranger := newAuthority(t, "ca"), newAuthority(t, "stranger")
	here, elsewhere := ca.issue(t, "here", loopback, nil), ca.issue(t, "elsewhere", []string{"elsewhere.example"}, nil)
	for _, shown := range []pair{here, elsewhere} {
		m := overTLS(t, "real", harness.Reference(), "--cert-file="+shown.Cert, "--key-file="+shown.Key)
		m.Start(t)
		for flag, trusted := range map[string]bool{
			"--cacert=" + ca.File: shown == here, "--cacert=" + stranger.File: false,
			"--insecure-transport=false": false, "--insecure-skip-tls-verify": true,
		} {
			refusal := byTheClient
			if trusted {
				refusal = nil
			}
			for _, tool := range harness.Both("etcdctl") {
				mustFare(t, flag+" for a server that shows "+shown.Cert, tool, m, refusal, flag, "get", "a")
			}
		}
	}
}

func TestEachTakesOverTheCertificatesThatTheOtherHasMade(t *testing.T) {
	binaries := []string{harness.Subject(), harness.Reference()}
	for i, first := range binaries {
		m := overTLS(t, fmt.Sprintf("m%d", i), first, "--auto-tls")
		m.Start(t)
		file := filepath.Join(m.Dir, "fixtures", "client", "cert.pem")
		made, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		mustServe(t, m, "--cacert="+file, "put", "a", "b")
		m.Terminate(t)
		m.Binary = binaries[1-i]
		m.Start(t)
		if out := mustServe(t, m, "--cacert="+file, "get", "a"); out != "a\nb\n" {
			t.Errorf("read %q", out)
		}
		if kept, _ := os.ReadFile(file); string(kept) != string(made) {
			t.Error("the certificate was made anew")
		}
	}
}

func TestMembersOfBothKindsTrustEachOther(t *testing.T) {
	ca := newAuthority(t, "ca")
	own := ca.issue(t, "member", loopback, nil)
	for name, flags := range map[string][]string{
		"by an authority": {
			"--peer-cert-file=" + own.Cert, "--peer-key-file=" + own.Key, "--peer-trusted-ca-file=" + ca.File,
			"--peer-client-cert-auth", "--peer-cert-allowed-cn=member",
		},
		"by certificates of their own": {"--peer-auto-tls"},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "by an authority" {
				harness.LongTier(t)
			}
			members := cluster(t, flags, harness.Reference(), harness.Subject(), harness.Subject())
			for i, m := range members {
				key := fmt.Sprintf("key-%d", i)
				run(t, m, "put", key, "value")
				for _, other := range members {
					if out := run(t, other, "get", key); out != key+"\nvalue\n" {
						t.Errorf("%s read %q", other.Name, out)
					}
				}
			}
		})
	}
}

func run(t *testing.T, m *harness.Member, words ...string) string {
	t.Helper()
	// The errors are those of a repeated "user add", "role add" and "auth enable".
	o := harness.RunAcrossElections(t, harness.Etcdctl(m.Endpoint(), words...), "name already exists", "user name is empty")
	if o.Status != 0 {
		t.Fatalf("etcdctl %v at %s:\n%s%s\n%s", words, m.Name, o.Stdout, o.Stderr, m.LogTail(5))
	}
	return o.Stdout
}

// cluster starts members that reach each other over https.
func cluster(t *testing.T, flags []string, binaries ...string) []*harness.Member {
	t.Helper()
	var members []*harness.Member
	var initial []string
	for i, binary := range binaries {
		m := harness.NewMember(t, fmt.Sprintf("m%d", i), binary)
		url := fmt.Sprintf("https://127.0.0.1:%d", m.PeerPort)
		m.Flags = append([]string{
			"--name=" + m.Name, "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url,
			"--advertise-client-urls=http://" + m.Endpoint(),
		}, flags...)
		members, initial = append(members, m), append(initial, m.Name+"="+url)
	}
	for _, m := range members {
		m.Flags = append(m.Flags, "--initial-cluster="+strings.Join(initial, ","))
	}
	harness.StartAll(t, members...)
	return members
}
