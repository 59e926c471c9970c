package secure

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	cryptorand "crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/asn1"
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"slices"
	"testing"
	"time"
)

// chains draws certificates. The seed decides everything but the bits of keys, serial numbers and times.
type chains struct {
	*rand.Rand
	t *testing.T
	// keys has the types other than P-256.
	keys []crypto.Signer
	// roots must be trusted. Each has a namesake.
	roots []*authority
}

func newChains(t *testing.T, random *rand.Rand, pairsOfRoots int) *chains {
	r := &chains{Rand: random, t: t, keys: []crypto.Signer{
		must(rsa.GenerateKey(cryptorand.Reader, 1024)),
		must(ecdsa.GenerateKey(elliptic.P384(), cryptorand.Reader)),
		must(ecdsa.GenerateKey(elliptic.P521(), cryptorand.Reader)),
		ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)),
	}}
	for i := range max(pairsOfRoots, 1) {
		first := newAuthority(t, fmt.Sprint("root ", i), r.anything)
		r.roots = append(r.roots, first, newAuthority(t, "", r.anything, renewing(first, r.oneIn(2))))
	}
	return r
}

func (r *chains) oneIn(n int) bool { return r.IntN(n) == 0 }

func one[T any](r *chains, values ...T) T { return values[r.IntN(len(values))] }

func some[T any](r *chains, oneIn int, values ...T) (chosen []T) {
	if r.oneIn(oneIn) {
		for range 1 + r.IntN(2) {
			chosen = append(chosen, one(r, values...))
		}
	}
	return chosen
}

func (r *chains) names(c *x509.Certificate) {
	c.DNSNames = some(r, 2, "a.test", "b.A.test", "*.a.test", "ba.test", "c.b.a.test", "a_1.a.test", "a.test.", "test")
	c.IPAddresses = some(r, 3, net.ParseIP("10.1.2.3"), net.ParseIP("10.200.0.1"), net.ParseIP("fd00::1"))
	c.EmailAddresses = some(r, 4, "x@a.test", "X@a.test", "x@B.a.test", "x.@a.test")
	for _, text := range some(r, 4, "spiffe://a.test/x", "https://u@B.a.test:1", "urn:a.test", "https://10.1.2.3") {
		c.URIs = append(c.URIs, must(url.Parse(text)))
	}
}

func networks(texts ...string) (all []*net.IPNet) {
	for _, text := range texts {
		_, network, _ := net.ParseCIDR(text)
		all = append(all, network)
	}
	return all
}

func (r *chains) constraints(c *x509.Certificate) {
	ranges := networks("10.0.0.0/9", "0.0.0.0/0", "fd00::/8")
	domains := []string{"a.test", ".a.test", "B.a.test", "test"}
	mail := append([]string{"x@A.test"}, domains...)
	c.DNSNames = some(r, 8, "a.test", "ca.example")
	c.PermittedDNSDomainsCritical = r.oneIn(2)
	c.PermittedDNSDomains, c.ExcludedDNSDomains = some(r, 3, domains...), some(r, 5, domains...)
	c.PermittedIPRanges, c.ExcludedIPRanges = some(r, 3, ranges...), some(r, 5, ranges...)
	c.PermittedEmailAddresses, c.ExcludedEmailAddresses = some(r, 3, mail...), some(r, 5, mail...)
	c.PermittedURIDomains, c.ExcludedURIDomains = some(r, 3, domains...), some(r, 5, domains...)
}

type oid = asn1.ObjectIdentifier

func (r *chains) policies(c *x509.Certificate) {
	first, second, anyPolicy := oid{1, 2, 3}, oid{1, 2, 4}, oid{2, 5, 29, 32, 0}
	choices := [][][]oid{{{first}}, {{second}}, {{anyPolicy}}, {{first}, {second}}, {{first}, {anyPolicy}}}
	if n := r.IntN(len(choices) + 1); n < len(choices) {
		extension(false, choices[n], 2, 5, 29, 32)(c)
	}
	if mappings := some(r, 3, []oid{first, second}, []oid{second, first}); mappings != nil {
		extension(true, mappings, 2, 5, 29, 33)(c)
	}
	if n := r.IntN(5); n < 3 {
		extension(true, []asn1.RawValue{tagged(0, byte(n)), tagged(1, byte(r.IntN(3)))}, 2, 5, 29, 36)(c)
	}
	if n := r.IntN(6); n < 2 {
		extension(true, n, 2, 5, 29, 54)(c)
	}
}

// anything changes few properties, because one flaw in a chain would hide the others.
func (r *chains) anything(c *x509.Certificate) {
	for _, change := range []change{
		r.names, r.constraints, r.policies,
		func(c *x509.Certificate) { c.IsCA = !c.IsCA },
		func(c *x509.Certificate) { c.BasicConstraintsValid = false },
		func(c *x509.Certificate) { c.KeyUsage = one(r, 0, x509.KeyUsageCertSign, x509.KeyUsageDecipherOnly) },
		func(c *x509.Certificate) {
			c.ExtKeyUsage = some(r, 2, x509.ExtKeyUsageAny, x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth)
			c.UnknownExtKeyUsage = some(r, 3, oid{1, 2, 3})
		},
		func(c *x509.Certificate) { c.NotBefore = time.Now().AddDate(one(r, -40, 1), 0, 0) },
		func(c *x509.Certificate) { c.NotAfter = time.Now().AddDate(one(r, -1, 40, 7000), 0, 0) },
		func(c *x509.Certificate) { extension(r.oneIn(2), 1, 1, 2, 3, 4)(c) },
		func(c *x509.Certificate) { c.SubjectKeyId = []byte{1} },
		func(c *x509.Certificate) { c.Subject.CommonName = one(r, "intermediate 0", "root 0", "Root 0") },
	} {
		if r.oneIn(16) {
			change(c)
		}
	}
	if c.IsCA && r.oneIn(5) {
		c.MaxPathLen = r.IntN(3)
		c.MaxPathLenZero = c.MaxPathLen == 0
	}
	if r.oneIn(3) {
		withKey(one(r, r.keys...))(c)
	}
}

// below is anything, with one of the signature algorithms that the key of the issuer has.
func (r *chains) below(issuer *authority) change {
	return func(c *x509.Certificate) {
		r.anything(c)
		if _, ok := issuer.key.(*rsa.PrivateKey); ok {
			c.SignatureAlgorithm = one(r, x509.SHA1WithRSA, x509.SHA256WithRSA, x509.SHA384WithRSA, x509.SHA512WithRSA,
				x509.SHA256WithRSAPSS, x509.SHA384WithRSAPSS)
		} else if _, ok := issuer.key.(*ecdsa.PrivateKey); ok && r.oneIn(4) {
			c.SignatureAlgorithm = one(r, x509.ECDSAWithSHA1, x509.ECDSAWithSHA256, x509.ECDSAWithSHA384, x509.ECDSAWithSHA512)
		}
	}
}

// renewing gives a certificate the name of another one, and possibly its key.
func renewing(old *authority, sameKey bool) change {
	return func(c *x509.Certificate) {
		c.RawSubject = old.cert.RawSubject
		if sameKey {
			withKey(old.key)(c)
		}
	}
}

// mixed has up to three intermediates. It may also have cross-signed CAs, namesakes,
// loops, roots and duplicates, may lack a certificate, and may have any order.
func (r *chains) mixed() chain {
	path := []*authority{one(r, r.roots...)}
	var above chain
	for i := range r.IntN(4) {
		issuer := path[i]
		path = append(path, issuer.appoint(r.t, fmt.Sprint("intermediate ", i), r.below(issuer)))
		above = slices.Insert(above, 0, link{path[i+1], issuer})
	}
	for r.oneIn(2) {
		issuer := one(r, one(r, path...), one(r, r.roots...))
		above = append(above, link{issuer.appoint(r.t, "", r.below(issuer), renewing(one(r, path...), !r.oneIn(4))), issuer})
	}
	for r.oneIn(4) {
		above = append(above, link{authority: one(r, path...)})
	}
	if r.oneIn(2) {
		r.Shuffle(len(above), func(i, j int) { above[i], above[j] = above[j], above[i] })
	}
	if len(above) > 0 && r.oneIn(8) {
		above = above[1:]
	}
	above = above[:min(len(above), 7)] // the limit of the JDK's TLS
	if r.oneIn(20) {                   // a CA as the client
		return append(chain{{authority: one(r, path...)}}, above...)
	}
	issuer := path[len(path)-1]
	return append(chainBelow(r.t, issuer, r.below(issuer)), above...)
}

// everyExtension gives a certificate all extensions that Go reads. They restrict nothing.
func (r *chains) everyExtension(c *x509.Certificate) {
	c.Subject.Organization = []string{"Ö"}
	c.NotAfter = c.NotAfter.AddDate(40, 0, 0)
	c.DNSNames, c.EmailAddresses, c.IPAddresses = []string{"a.test"}, []string{"x@a.test"}, []net.IP{{10, 1, 2, 3}}
	c.URIs = []*url.URL{{Scheme: "spiffe", Host: "a.test"}}
	c.CRLDistributionPoints, c.OCSPServer = []string{"http://a.test"}, []string{"http://a.test"}
	extension(false, [][]oid{{{1, 2, 3}}, {{1, 2, 4}}}, 2, 5, 29, 32)(c)
	if c.IsCA {
		c.MaxPathLen = 1
		c.PermittedDNSDomains, c.PermittedURIDomains = c.DNSNames, c.DNSNames
		c.PermittedEmailAddresses, c.ExcludedIPRanges = c.EmailAddresses, networks("11.0.0.0/8")
		extension(false, [][]oid{{{1, 2, 3}, {1, 2, 4}}}, 2, 5, 29, 33)(c)
		extension(false, []asn1.RawValue{tagged(0, 2), tagged(1, 2)}, 2, 5, 29, 36)(c)
		extension(false, 1, 2, 5, 29, 54)(c)
	}
	if r.oneIn(2) {
		withKey(one(r, r.keys[0], r.keys[0], r.keys[3]))(c)
	}
}

// damaged is a valid chain and a needless CA, with one changed value in one of
// these certificates. The signature fits the changed content.
func (r *chains) damaged(root *authority) (shown chain, damage string) {
	shown = chainBelow(r.t, root, r.everyExtension, r.everyExtension)
	shown = append(shown, link{root.appoint(r.t, "needless", r.everyExtension), root})
	i := r.IntN(len(shown))
	certificate := parseValues(shown[i].cert.Raw)[0]
	signed, signature := certificate.parts[0], certificate.parts[2]
	// The outer algorithm is damaged together with the inner one, except when their parent is changed.
	certificate.parts[1] = signed.parts[2]
	damage = one(r, signed.all()...).damage(r)
	hash := crypto.SHA256
	if _, ok := shown[i].issuer.key.(ed25519.PrivateKey); ok {
		hash = 0
	}
	*signature = value{tag: asn1.TagBitString, content: []byte{0}}
	signature.content = append(signature.content, must(crypto.SignMessage(shown[i].issuer.key, cryptorand.Reader, signed.encoded(), hash))...)
	shown[i].cert.Raw = certificate.encoded()
	return shown, fmt.Sprintf("certificate %d, %s", i, damage)
}
