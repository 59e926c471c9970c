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

// letsIn tells whether curl is answered at an address when it shows a certificate, or none.
// If curl is not answered, the member must log that it has refused the certificate.
func letsIn(t *testing.T, m *harness.Member, address string, ca *authority, shown pair, options ...string) bool {
	t.Helper()
	harness.Needs(t, "curl")
	line := append([]string{"curl", "-fs", "--noproxy", "*", "--cacert", ca.File, "https://" + address + "/version"}, options...)
	if shown != (pair{}) {
		line = append(line, "--cert", shown.Cert, "--key", shown.Key)
	}
	from := len(m.Process().Output())
	o := harness.Run(patience, "", nil, line...)
	if o.Status != 0 {
		harness.Await(t, fmt.Sprintf("the reason why curl ended with status %d", o.Status), func() error {
			return rejection(m, from, byTheServer)
		})
	}
	return o.Status == 0
}

// joined is a new file with what all these hold.
func joined(t *testing.T, files ...string) string {
	t.Helper()
	var all []byte
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, text...)
	}
	file := filepath.Join(t.TempDir(), "joined.pem")
	if err := os.WriteFile(file, all, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func bothOverTLS(t *testing.T, flags ...string) []*harness.Member {
	return []*harness.Member{overTLS(t, "real", harness.Reference(), flags...), overTLS(t, "ours", harness.Subject(), flags...)}
}

type visitor struct {
	shown pair
	in    bool
}

func TestBothHoldAuthoritiesToTheirLimits(t *testing.T) {
	harness.LongTier(t)
	type certificate = x509.Certificate
	ca := newAuthority(t, "ca")
	expire := func(c *certificate) { c.NotAfter = time.Now().Add(-time.Second) }
	expired := newAuthority(t, "expired", expire)
	narrow := newAuthority(t, "narrow", func(c *certificate) { c.PermittedDNSDomains = []string{"example.org"} })
	last := newAuthority(t, "last", func(c *certificate) { c.MaxPathLenZero = true })
	through := func(a *authority, changes ...func(*certificate)) pair {
		between := a.appoint(t, "between", changes...)
		own := between.issue(t, "alice", nil, nil)
		return pair{joined(t, own.Cert, between.File), own.Key}
	}
	visitors := map[string]visitor{
		"nobody":                            {pair{}, false},
		"of a namesake of the authority":    {newAuthority(t, "ca").issue(t, "alice", nil, nil), false},
		"called like the authority":         {newAuthority(t, "ca").issue(t, "ca", nil, nil), false},
		"of an expired authority":           {expired.issue(t, "alice", nil, nil), false},
		"within its authority's names":      {narrow.issue(t, "alice", []string{"*.example.org"}, nil), true},
		"without any such name":             {narrow.issue(t, "alice", nil, nil), true},
		"outside of them":                   {narrow.issue(t, "alice", []string{"example.net"}, nil), false},
		"through an intermediate":           {through(ca), true},
		"through an expired one":            {through(ca, expire), false},
		"through one that is no authority":  {through(ca, func(c *certificate) { c.IsCA = false }), false},
		"through one for servers":           {through(ca, func(c *certificate) { c.ExtKeyUsage = c.ExtKeyUsage[:1] }), false},
		"of one that may appoint none":      {last.issue(t, "alice", nil, nil), true},
		"through one that it has appointed": {through(last), false},
	}
	server := ca.issue(t, "server", loopback, nil)
	for _, m := range bothOverTLS(t, "--cert-file="+server.Cert, "--key-file="+server.Key, "--client-cert-auth",
		"--trusted-ca-file="+joined(t, expired.File, narrow.File, ca.File, last.File)) {
		m.Start(t)
		for name, v := range visitors {
			for _, version := range []string{"1.2", "1.3"} {
				if letsIn(t, m, m.Endpoint(), ca, v.shown, "--tlsv"+version, "--tls-max", version) != v.in {
					t.Errorf("%s over TLS %s: a client %s: let in %v", m.Name, version, name, !v.in)
				}
			}
		}
	}
}

func TestARevokedCertificateIsRefusedWhereHTTPHasAPortOfItsOwn(t *testing.T) {
	ca := newAuthority(t, "ca")
	server, alice, revoked := ca.issue(t, "server", loopback, nil), ca.issue(t, "alice", nil, nil), ca.issue(t, "bob", nil, nil)
	pages := harness.ReserveAddress(t)
	m := overTLS(t, "ours", harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key, "--client-cert-auth",
		"--trusted-ca-file="+ca.File, "--client-crl-file="+ca.revoke(t, revoked), "--listen-client-http-urls=https://"+pages)
	m.Start(t)
	for shown, refusal := range map[pair]*regexp.Regexp{alice: nil, revoked: isRevoked} {
		mustFare(t, "gRPC", harness.Tool("etcdctl"), m, refusal, "--cacert="+ca.File, "--cert="+shown.Cert, "--key="+shown.Key, "get", "a")
		if in := letsIn(t, m, pages, ca, shown); in != (refusal == nil) {
			t.Errorf("let in by HTTP %v, want %v", in, !in)
		}
	}
}

func TestBothLetTheSamePeersIn(t *testing.T) {
	ca := newAuthority(t, "ca")
	member, revoked := ca.issue(t, "member", loopback, nil), ca.issue(t, "member", loopback, nil)
	other, elsewhere := ca.issue(t, "other", loopback[:1], nil), ca.issue(t, "member", []string{"127.0.0.9"}, nil)
	for flag, visitors := range map[string][]visitor{
		"--peer-cert-allowed-cn=member":            {{member, true}, {other, false}, {elsewhere, false}, {pair{}, false}},
		"--peer-cert-allowed-hostname=localhost":   {{member, true}, {other, false}},
		"--peer-crl-file=" + ca.revoke(t, revoked): {{member, true}, {revoked, false}},
		"--peer-skip-client-san-verification":      {{elsewhere, true}},
	} {
		name, _, _ := strings.Cut(flag[2:], "=")
		t.Run(name, func(t *testing.T) {
			if name != "peer-cert-allowed-cn" {
				harness.LongTier(t)
			}
			for _, binary := range []string{harness.Reference(), harness.Subject()} {
				m := cluster(t, append(peerFlags(member, ca.File), flag), binary)[0]
				for i, v := range visitors {
					if letsIn(t, m, fmt.Sprintf("127.0.0.1:%d", m.PeerPort), ca, v.shown, "--http1.1") != v.in {
						t.Errorf("%s %s: peer %d: let in %v", binary, flag, i, !v.in)
					}
				}
				m.Kill()
			}
		})
	}
}

func peerFlags(own pair, trusted string) []string {
	return []string{"--peer-cert-file=" + own.Cert, "--peer-key-file=" + own.Key, "--peer-trusted-ca-file=" + trusted, "--peer-client-cert-auth"}
}

// The certificates of the ports are for servers alone: only the separate one gets a member in.
func TestAMemberMeetsItsPeersUnderANewAuthorityWithoutARestart(t *testing.T) {
	files := func(ca *authority) []string {
		port := ca.issue(t, "port", loopback, func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[:1] })
		calls := ca.issue(t, "calls", loopback, nil)
		return []string{port.Cert, port.Key, ca.File, calls.Cert, calls.Key}
	}
	old := files(newAuthority(t, "old"))
	members := cluster(t, append(peerFlags(pair{old[0], old[1]}, old[2]), "--peer-client-cert-file="+old[3], "--peer-client-key-file="+old[4]),
		harness.Subject(), harness.Reference())
	members[1].Kill()
	for i, file := range files(newAuthority(t, "next")) {
		if err := os.Rename(file, old[i]); err != nil {
			t.Fatal(err)
		}
	}
	members[1].Start(t) // is ready only with the other's vote
	run(t, members[0], "get", "k")
}
