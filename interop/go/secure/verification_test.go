package secure

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

type change = func(*x509.Certificate)

func unchanged(*x509.Certificate) {}

// link is a certificate that a client shows, with its key and its issuer.
type link struct {
	*authority
	issuer *authority
}

// chain is what a client shows, its own certificate first.
type chain []link

// chainBelow issues a client certificate below root. Each change but the last
// makes an intermediate, and the last one is for the client.
func chainBelow(t *testing.T, root *authority, changes ...change) (shown chain) {
	t.Helper()
	issuer := root
	for i, change := range changes[:len(changes)-1] {
		shown = slices.Insert(shown, 0, link{issuer.appoint(t, fmt.Sprint("intermediate ", i), change), issuer})
		issuer = shown[0].authority
	}
	template := draft("user.example.net")
	changes[len(changes)-1](template)
	_, key, leaf := issuer.sign(t, template)
	return slices.Insert(shown, 0, link{&authority{key: key, cert: leaf}, issuer})
}

// client shows the chain to any server.
func (c chain) client() *tls.Config {
	shown := &tls.Certificate{PrivateKey: c[0].key}
	for _, each := range c {
		shown.Certificate = append(shown.Certificate, each.cert.Raw)
	}
	return &tls.Config{
		InsecureSkipVerify:   true,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return shown, nil },
	}
}

func (c chain) String() (text string) {
	for _, each := range c {
		text += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: each.cert.Raw}))
	}
	return text
}

// visit makes one request on a new connection, and says whether its session was resumed.
func visit(m *harness.Member, config *tls.Config) (resumed bool, err error) {
	return visitFrom(&net.Dialer{}, m, config)
}

func visitFrom(dialer *net.Dialer, m *harness.Member, config *tls.Config) (resumed bool, err error) {
	connection, err := tls.DialWithDialer(dialer, "tcp", m.Endpoint(), config)
	if err != nil {
		return false, err
	}
	defer connection.Close()
	connection.SetDeadline(time.Now().Add(patience))
	fmt.Fprint(connection, "GET /version HTTP/1.0\r\n\r\n") // after a failure, the read has the server's alert
	_, err = io.ReadFull(connection, make([]byte, 1))
	return connection.ConnectionState().DidResume, err
}

// accepts tells whether a member answers a client. A refusal must be in the member's log, with such a reason.
func accepts(t *testing.T, m *harness.Member, shown chain, reason *regexp.Regexp) bool {
	t.Helper()
	dialer := &net.Dialer{}
	// Such a certificate costs a handshake, and moves its host to the JDK's TLS. The others must still meet BoringSSL.
	if usage := shown[0].cert.KeyUsage; usage != 0 && usage&x509.KeyUsageDigitalSignature == 0 {
		dialer.LocalAddr = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}
		_, _ = visitFrom(dialer, m, shown.client())
	}
	from := len(m.Process().Output())
	_, err := visitFrom(dialer, m, shown.client())
	for deadline := time.Now().Add(patience); err != nil && rejection(m, from, reason) != nil; time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%v: %v\n%v", err, rejection(m, from, reason), shown)
		}
	}
	return err == nil
}

// goAccepts verifies a chain as etcd's server does.
func goAccepts(shown chain, roots []*authority) error {
	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	for _, root := range roots {
		options.Roots.AddCert(root.cert)
	}
	var parsed []*x509.Certificate
	for _, each := range shown {
		c, err := x509.ParseCertificate(each.cert.Raw)
		if err != nil {
			return err
		}
		parsed = append(parsed, c)
	}
	for _, c := range parsed[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := parsed[0].Verify(options)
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

var (
	// documented matches Go's refusals of what docs/operating/security.md says that Kvorum accepts.
	documented = regexp.MustCompile(`^x509: (SAN \w+ is malformed|cannot parse URI)`)
	// byAnyParser also matches the errors of the TLS library, which reads a certificate first.
	byAnyParser = regexp.MustCompile(`^tls: `)
)

func TestChainsAreVerifiedAsGoVerifiesThem(t *testing.T) {
	count := harness.Count(t, "KVORUM_CHAINS", 20, 2000)
	random := newChains(t, rand.New(rand.NewPCG(uint64(harness.Seed(t)), 0)), min(count/4, 50))
	ca := newAuthority(t, "ca")
	noSigner := newAuthority(t, "no signer", func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageCRLSign })
	odd := newAuthority(t, "odd", extension(true, 1, 1, 2, 3, 4))
	nameless := newAuthority(t, "")
	roots := append([]*authority{ca, noSigner, odd, nameless}, random.roots...)
	m := startWithClientAuth(t, ca, roots[1:]...)
	compare := func(name string, shown chain) bool {
		refusal := goAccepts(shown, roots)
		if accepts(t, m, shown, byTheServer) != (refusal == nil) {
			t.Errorf("%s: the member disagrees with Go, which says %v\n%s\n%v", name, refusal, m.LogTail(1), shown)
		}
		return refusal == nil
	}

	sha1 := func(c *x509.Certificate) { c.SignatureAlgorithm = x509.ECDSAWithSHA1 }
	bound := func(c *x509.Certificate) { c.PermittedDNSDomains = []string{"a.test"} }
	// a constraint of the kind registeredID, which Go does not read
	unread := []any{asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: []byte{0x30, 3, 0x88, 1, 42}}}
	// the JDK drops all alternative names if one is a URI without a scheme
	hidden := extension(false, []asn1.RawValue{tagged(2, []byte("b.test")...), tagged(6, []byte("//a.test")...)}, 2, 5, 29, 17)
	commonName := func(tag int, text string) change {
		value := asn1.RawValue{Tag: tag, Bytes: []byte(text)}
		return func(c *x509.Certificate) {
			c.RawSubject = must(asn1.Marshal(pkix.RDNSequence{{{Type: []int{2, 5, 4, 3}, Value: value}}}))
		}
	}
	raw := func(id int, der ...byte) change { return extension(false, asn1.RawValue{FullBytes: der}, 2, 5, 29, id) }
	network := func(ip string, mask ...byte) change {
		return func(c *x509.Certificate) {
			c.PermittedIPRanges = []*net.IPNet{{IP: must(netip.ParseAddr(ip)).AsSlice(), Mask: mask}}
		}
	}
	mapped := extension(false, []asn1.RawValue{tagged(7, net.ParseIP("10.1.2.3")...)}, 2, 5, 29, 17)
	mail := func(c *x509.Certificate) { c.EmailAddresses = []string{"x..y@a.test"} }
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
		"a user name that is not UTF-8":          {ca, []change{commonName(asn1.TagUTF8String, "r\xffot")}, false},
		"an underscore in a printable string":    {ca, []change{commonName(asn1.TagPrintableString, "a_b")}, false},
		"a user name in Latin-1":                 {ca, []change{commonName(asn1.TagT61String, "r\xf6ot")}, true},
		"a CA by a truth value that is not DER":  {ca, []change{raw(19, 0x30, 3, 1, 1, 1), unchanged}, false},
		"a CA with an empty key usage":           {ca, []change{raw(15, 3, 1, 0), unchanged}, true},
		"a malformed key identifier":             {ca, []change{raw(14, 5, 0)}, false},
		"a repeated policy":                      {ca, []change{raw(32, 0x30, 10, 0x30, 3, 6, 1, 42, 0x30, 3, 6, 1, 42)}, false},
		"a mask with a gap":                      {ca, []change{network("10.0.0.0", 255, 0, 255, 0), unchanged}, false},
		"IPv4 in a constraint for IPv6":          {ca, []change{network("::", make([]byte, 16)...), mapped}, false},
		"a malformed mailbox below a constraint": {ca, []change{bound, mail}, false},
	} {
		if compare(name, chainBelow(t, c.root, c.changes...)) != c.valid {
			t.Errorf("%s: Go says valid: %v", name, !c.valid)
		}
	}

	verdicts := map[string]int{}
	for i := range count {
		for kind, shown := range map[string]chain{
			"names":    chainBelow(t, ca, random.constraints, random.constraints, random.names),
			"policies": chainBelow(t, ca, random.policies, random.policies, random.policies),
			"mixed":    random.mixed(),
		} {
			verdicts[fmt.Sprint(kind, " ", compare(fmt.Sprint(kind, " ", i), shown))]++
		}
		// The JDK and BoringSSL refuse some encodings that Go accepts, so only one direction counts.
		shown, damage := random.damaged(ca)
		refusal, accepted := goAccepts(shown, roots), accepts(t, m, shown, byAnyParser)
		if accepted && refusal != nil && !documented.MatchString(refusal.Error()) {
			t.Errorf("damaged %d, %s: the member accepts what Go refuses: %v\n%v", i, damage, refusal, shown)
		}
		verdicts[fmt.Sprint("damaged ", accepted)]++
	}
	if t.Log(verdicts); len(verdicts) != 8 {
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
