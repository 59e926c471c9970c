package secure

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"fmt"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// BoringSSL refuses a certificate that is not for signing. Go does not look at that.
func notForSigning(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageKeyEncipherment }

const lacksDigitalSignature = "the key usage of a certificate lacks digitalSignature"

func TestBothIgnoreTheKeyUsageOfServerAndClient(t *testing.T) {
	ca := newAuthority(t, "ca")
	both := ca.issue(t, "member", loopback, notForSigning)
	for _, m := range bothOverTLS(t, "--cert-file="+both.Cert, "--key-file="+both.Key, "--client-cert-auth", "--trusted-ca-file="+ca.File) {
		m.Start(t)
		for _, tool := range harness.Both("etcdctl") {
			mustFare(t, "a key that is not for signing", tool, m, nil, "--cacert="+ca.File, "--cert="+both.Cert, "--key="+both.Key, "get", "a")
		}
	}
}

func TestAClientThatIsNotForSigningCostsOneHandshakeOfItsHost(t *testing.T) {
	ca := newAuthority(t, "ca")
	server, usual := ca.issue(t, "server", loopback, nil), ca.issue(t, "usual", nil, nil)
	odd := ca.issue(t, "odd", nil, func(c *x509.Certificate) {
		notForSigning(c)
		withKey(must(rsa.GenerateKey(rand.Reader, 2048)))(c)
	})
	m := overTLS(t, "ours", harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key, "--client-cert-auth", "--trusted-ca-file="+ca.File)
	m.Start(t)
	served := func(shown pair, from, version string) bool {
		return harness.Run(patience, "", nil, "curl", "-fs", "--noproxy", "*", "--cacert", ca.File, "--cert", shown.Cert, "--key", shown.Key,
			"--interface", from, "--tlsv"+version, "--tls-max", version, "https://"+m.Endpoint()+"/version").Status == 0
	}
	for from, version := range map[string]string{"127.0.0.2": "1.2", "127.0.0.3": "1.3"} {
		if served(odd, from, version) || !served(odd, from, version) || !served(usual, from, version) || !served(odd, from, version) {
			t.Errorf("TLS %s: not only the first handshake fails\n%s", version, m.LogTail(10))
		}
	}
	mustFare(t, "a client that connects again by itself", harness.SubjectTool("etcdctl"), m, nil,
		"--cacert="+ca.File, "--cert="+odd.Cert, "--key="+odd.Key, "get", "a")
	harness.Must(t, m.Process().AwaitLog(`"subject":"CN=odd"`, patience))
	if log := m.Process().Output(); strings.Count(log, lacksDigitalSignature) != 1 || !strings.Contains(log, "issue it again") {
		t.Errorf("the log does not name the remedy once:\n%s", m.LogTail(10))
	}
}

// A member that joins asks the others only once, and each start has forgotten the failures of the last one.
func TestAMemberJoinsAPeerThatIsNotForSigning(t *testing.T) {
	ca := newAuthority(t, "ca")
	first := cluster(t, peerFlags(ca.issue(t, "odd", loopback, notForSigning), ca.File), harness.Reference())[0]
	m := harness.NewMember(t, "joiner", harness.Subject())
	url := fmt.Sprintf("https://127.0.0.1:%d", m.PeerPort)
	run(t, first, "member", "add", "joiner", "--peer-urls="+url)
	m.Flags = append(peerFlags(ca.issue(t, "usual", loopback, nil), ca.File),
		"--name=joiner", "--listen-peer-urls="+url, "--initial-advertise-peer-urls="+url, "--initial-cluster-state=existing",
		fmt.Sprintf("--initial-cluster=joiner=%s,m0=https://127.0.0.1:%d", url, first.PeerPort))
	m.Start(t)
	run(t, m, "put", "key", "value")
	harness.Must(t, m.Process().AwaitLog(lacksDigitalSignature, patience))
}
