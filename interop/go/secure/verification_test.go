package secure

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

type change = func(*x509.Certificate)

func unchanged(*x509.Certificate) {}

// chainBelow issues a client certificate below root. Each change but the last
// makes an intermediate, and the last one is for the client.
func chainBelow(t *testing.T, root *authority, changes ...change) (tls.Certificate, []*x509.Certificate) {
	t.Helper()
	var chain []*x509.Certificate
	issuer := root
	for i, change := range changes[:len(changes)-1] {
		issuer = issuer.appoint(t, fmt.Sprint("intermediate ", i), change)
		chain = slices.Insert(chain, 0, issuer.cert)
	}
	template := draft("user.example.net")
	changes[len(changes)-1](template)
	_, key, leaf := issuer.sign(t, template)
	chain = slices.Insert(chain, 0, leaf)
	shown := tls.Certificate{PrivateKey: key}
	for _, c := range chain {
		shown.Certificate = append(shown.Certificate, c.Raw)
	}
	return shown, chain
}

// accepts tells whether a member answers a client. A refusal must be in the member's log.
func accepts(t *testing.T, m *harness.Member, shown tls.Certificate) bool {
	t.Helper()
	client := http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{
		InsecureSkipVerify:   true,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &shown, nil },
	}}}
	from := len(m.Process().Output())
	response, err := client.Get("https://" + m.Endpoint() + "/version")
	if err != nil {
		for deadline := time.Now().Add(patience); rejection(m, from, byTheServer) != nil; time.Sleep(2 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("%v: %v", err, rejection(m, from, byTheServer))
			}
		}
		return false
	}
	return response.Body.Close() == nil
}

// goAccepts verifies a chain as etcd's server does.
func goAccepts(chain []*x509.Certificate, roots ...*authority) error {
	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	for _, root := range roots {
		options.Roots.AddCert(root.cert)
	}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(options)
	return err
}

func extension(critical bool, value any, id ...int) change {
	return func(c *x509.Certificate) {
		der, _ := asn1.Marshal(value)
		c.ExtraExtensions = append(c.ExtraExtensions, pkix.Extension{Id: id, Critical: critical, Value: der})
	}
}

func tagged(tag int, content ...byte) asn1.RawValue {
	return asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: tag, Bytes: content}
}

func some[T any](random *rand.Rand, oneIn int, values ...T) (chosen []T) {
	if random.IntN(oneIn) == 0 {
		for range 1 + random.IntN(2) {
			chosen = append(chosen, values[random.IntN(len(values))])
		}
	}
	return chosen
}

func randomNames(random *rand.Rand) change {
	return func(c *x509.Certificate) {
		c.DNSNames = some(random, 2, "a.test", "b.A.test", "*.a.test", "ba.test", "c.b.a.test", "a_1.a.test", "a.test.", "test")
		c.IPAddresses = some(random, 3, net.ParseIP("10.1.2.3"), net.ParseIP("10.200.0.1"), net.ParseIP("fd00::1"))
		c.EmailAddresses = some(random, 4, "x@a.test", "X@a.test", "x@B.a.test")
		for _, text := range some(random, 4, "spiffe://a.test/x", "https://u@B.a.test:1", "urn:a.test", "https://10.1.2.3") {
			uri, _ := url.Parse(text)
			c.URIs = append(c.URIs, uri)
		}
	}
}

func randomNameConstraints(random *rand.Rand) change {
	var ranges []*net.IPNet
	for _, text := range []string{"10.0.0.0/9", "0.0.0.0/0", "fd00::/8"} {
		_, network, _ := net.ParseCIDR(text)
		ranges = append(ranges, network)
	}
	domains := []string{"a.test", ".a.test", "B.a.test", "test"}
	mail := append([]string{"x@A.test"}, domains...)
	return func(c *x509.Certificate) {
		c.DNSNames = some(random, 8, "a.test", "ca.example")
		c.PermittedDNSDomainsCritical = random.IntN(2) == 0
		c.PermittedDNSDomains, c.ExcludedDNSDomains = some(random, 3, domains...), some(random, 5, domains...)
		c.PermittedIPRanges, c.ExcludedIPRanges = some(random, 3, ranges...), some(random, 5, ranges...)
		c.PermittedEmailAddresses, c.ExcludedEmailAddresses = some(random, 3, mail...), some(random, 5, mail...)
		c.PermittedURIDomains, c.ExcludedURIDomains = some(random, 3, domains...), some(random, 5, domains...)
	}
}

func randomPolicies(random *rand.Rand) change {
	type oid = asn1.ObjectIdentifier
	first, second, anyPolicy := oid{1, 2, 3}, oid{1, 2, 4}, oid{2, 5, 29, 32, 0}
	return func(c *x509.Certificate) {
		choices := [][][]oid{{{first}}, {{second}}, {{anyPolicy}}, {{first}, {second}}, {{first}, {anyPolicy}}}
		if n := random.IntN(len(choices) + 1); n < len(choices) {
			extension(false, choices[n], 2, 5, 29, 32)(c)
		}
		if mappings := some(random, 3, []oid{first, second}, []oid{second, first}); mappings != nil {
			extension(true, mappings, 2, 5, 29, 33)(c)
		}
		if n := random.IntN(5); n < 3 {
			extension(true, []asn1.RawValue{tagged(0, byte(n)), tagged(1, byte(random.IntN(3)))}, 2, 5, 29, 36)(c)
		}
		if n := random.IntN(6); n < 2 {
			extension(true, n, 2, 5, 29, 54)(c)
		}
	}
}

func TestChainsAreVerifiedAsGoVerifiesThem(t *testing.T) {
	ca := newAuthority(t, "ca")
	noSigner := newAuthority(t, "no signer", func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageCRLSign })
	odd := newAuthority(t, "odd", extension(true, 1, 1, 2, 3, 4))
	nameless := newAuthority(t, "")
	roots := []*authority{ca, noSigner, odd, nameless}
	server := ca.issue(t, "server", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key, "--client-cert-auth",
		"--trusted-ca-file="+joined(t, ca.File, noSigner.File, odd.File, nameless.File))
	m.Start(t)
	compare := func(name string, root *authority, changes ...change) bool {
		shown, chain := chainBelow(t, root, changes...)
		refusal := goAccepts(chain, roots...)
		if accepts(t, m, shown) != (refusal == nil) {
			t.Errorf("%s: the member disagrees with Go, which says %v\n%s", name, refusal, m.LogTail(1))
		}
		return refusal == nil
	}

	sha1 := func(c *x509.Certificate) { c.SignatureAlgorithm = x509.ECDSAWithSHA1 }
	bound := func(c *x509.Certificate) { c.PermittedDNSDomains = []string{"a.test"} }
	// a constraint of the kind registeredID, which Go does not read
	unread := []any{asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: []byte{0x30, 3, 0x88, 1, 42}}}
	// the JDK drops all alternative names if one is a URI without a scheme
	hidden := extension(false, []asn1.RawValue{tagged(2, []byte("b.test")...), tagged(6, []byte("//a.test")...)}, 2, 5, 29, 17)
	for name, c := range map[string]struct {
		root    *authority
		changes []change
		valid   bool
	}{
		"SHA-1 in the leaf":                      {ca, []change{sha1}, false},
		"SHA-1 in an intermediate":               {ca, []change{sha1, unchanged}, false},
		"a root that may not sign certificates":  {noSigner, []change{unchanged}, false},
		"a root with a critical extension":       {odd, []change{unchanged}, false},
		"a leaf with a critical extension":       {ca, []change{extension(true, 1, 1, 2, 3, 4)}, false},
		"a leaf with another extension":          {ca, []change{extension(false, 1, 1, 2, 3, 4)}, true},
		"a common name outside the constraints":  {ca, []change{bound, unchanged}, true},
		"a name that the JDK does not see":       {ca, []change{bound, hidden}, false},
		"a critical constraint of another kind":  {ca, []change{extension(true, unread, 2, 5, 29, 30), unchanged}, false},
		"an optional constraint of another kind": {ca, []change{extension(false, unread, 2, 5, 29, 30), unchanged}, true},
		"a leaf without a subject":               {ca, []change{func(c *x509.Certificate) { c.Subject = pkix.Name{} }}, true},
		"a root without a name":                  {nameless, []change{unchanged}, true},
		"another root without a name":            {newAuthority(t, ""), []change{unchanged}, false},
	} {
		if compare(name, c.root, c.changes...) != c.valid {
			t.Errorf("%s: Go says valid: %v", name, !c.valid)
		}
	}

	random := rand.New(rand.NewPCG(uint64(harness.Seed(t)), 0))
	constraints, policies := randomNameConstraints(random), randomPolicies(random)
	verdicts := map[string]int{}
	for i := range harness.Count(t, "KVORUM_CHAINS", 40, 2000) {
		verdicts[fmt.Sprint("names ", compare(fmt.Sprint("names ", i), ca, constraints, constraints, randomNames(random)))]++
		verdicts[fmt.Sprint("policies ", compare(fmt.Sprint("policies ", i), ca, policies, policies, policies))]++
	}
	if t.Log(verdicts); len(verdicts) != 4 {
		t.Error("the chains are not both accepted and refused")
	}
}

// cert-manager's SelfSigned issuer makes such a certificate. It is its own CA.
func TestBothToolsUseASelfSignedCertificateWithoutAName(t *testing.T) {
	own := (&authority{dir: t.TempDir()}).issue(t, "", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(),
		"--cert-file="+own.Cert, "--key-file="+own.Key, "--trusted-ca-file="+own.Cert, "--client-cert-auth")
	m.Start(t)
	for _, tool := range harness.Both("etcdctl") {
		mustFare(t, "nameless", tool, m, nil, "--cacert="+own.Cert, "--cert="+own.Cert, "--key="+own.Key, "get", "a")
	}
}
