package chart

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// certificateSpec is the part of cert-manager's Certificate that authority follows.
type certificateSpec struct {
	SecretName       string
	Subject          struct{ Organizations []string }
	DNSNames, Usages []string
}

// authority is a CA.
type authority struct {
	t           *testing.T
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

func newAuthority(t *testing.T) *authority {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	harness.Must(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "ca"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	a := &authority{t, template, key}
	a.certificate, err = x509.ParseCertificate(a.sign(template, key))
	harness.Must(t, err)
	return a
}

func (a *authority) sign(template *x509.Certificate, key *ecdsa.PrivateKey) []byte {
	template.NotBefore, template.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, &key.PublicKey, a.key)
	harness.Must(a.t, err)
	return der
}

// issue returns the files of a TLS secret.
func (a *authority) issue(spec certificateSpec) map[string][]byte {
	template := &x509.Certificate{Subject: pkix.Name{Organization: spec.Subject.Organizations}, DNSNames: spec.DNSNames}
	for _, usage := range spec.Usages {
		switch usage {
		case "digital signature":
			template.KeyUsage = x509.KeyUsageDigitalSignature
		case "server auth":
			template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
		case "client auth":
			template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageClientAuth)
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	harness.Must(a.t, err)
	keyDER, err := x509.MarshalECPrivateKey(key)
	harness.Must(a.t, err)
	return map[string][]byte{
		"ca.crt":  pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.certificate.Raw}),
		"tls.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.sign(template, key)}),
		"tls.key": pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER}),
	}
}

// clientConfig trusts the CA, and presents a new certificate with these names.
func (a *authority) clientConfig(names ...string) *tls.Config {
	spec := certificateSpec{DNSNames: names, Usages: []string{"client auth"}}
	spec.Subject.Organizations = []string{"application"}
	files := a.issue(spec)
	pair, err := tls.X509KeyPair(files["tls.crt"], files["tls.key"])
	harness.Must(a.t, err)
	roots := x509.NewCertPool()
	roots.AddCert(a.certificate)
	return &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}}
}
