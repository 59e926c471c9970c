package secure

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// authority signs certificates for one test.
type authority struct {
	dir  string
	key  crypto.Signer
	cert *x509.Certificate
	File string
}

// pair names the files of a certificate and its key.
type pair struct{ Cert, Key string }

func newAuthority(t *testing.T, name string, changes ...func(*x509.Certificate)) *authority {
	t.Helper()
	nobody := &authority{dir: t.TempDir()}
	return nobody.appoint(t, name, changes...)
}

// appoint makes an authority below this one.
func (a *authority) appoint(t *testing.T, name string, changes ...func(*x509.Certificate)) *authority {
	t.Helper()
	template := draft(name)
	template.IsCA, template.KeyUsage = true, x509.KeyUsageCertSign|x509.KeyUsageCRLSign
	for _, change := range changes {
		change(template)
	}
	files, key, cert := a.sign(t, template)
	return &authority{a.dir, key, cert, files.Cert}
}

func draft(name string) *x509.Certificate {
	serial, _ := rand.Int(rand.Reader, big.NewInt(1<<62))
	return &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: name},
		NotBefore: time.Now().Add(-time.Minute), NotAfter: time.Now().Add(time.Hour),
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
	}
}

// issue signs a certificate for names and addresses; change may alter it first.
func (a *authority) issue(t *testing.T, name string, hosts []string, change func(*x509.Certificate)) pair {
	t.Helper()
	template := draft(name)
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	if change != nil {
		change(template)
	}
	files, _, _ := a.sign(t, template)
	return files
}

// withKey replaces the new P-256 key that a certificate would get.
func withKey(key crypto.Signer) change {
	return func(c *x509.Certificate) { c.PublicKey = key }
}

func (a *authority) sign(t *testing.T, template *x509.Certificate) (pair, crypto.Signer, *x509.Certificate) {
	t.Helper()
	key, chosen := template.PublicKey.(crypto.Signer)
	if !chosen {
		key = must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	}
	template.PublicKey = key.Public()
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = template, key
	}
	template.Raw = must(x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer))
	cert, err := x509.ParseCertificate(template.Raw)
	if err != nil { // a test has asked for a malformed certificate
		cert = template
	}
	base := filepath.Join(a.dir, template.SerialNumber.String())
	files := pair{base + ".pem", base + ".key"}
	write(t, files.Cert, "CERTIFICATE", cert.Raw)
	if onCurve, ok := key.(*ecdsa.PrivateKey); ok {
		write(t, files.Key, "EC PRIVATE KEY", must(x509.MarshalECPrivateKey(onCurve)))
	} else {
		write(t, files.Key, "PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(key)))
	}
	return files, key, cert
}

// must is for errors that only a mistake in a test can cause.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// revoke writes a list of certificates that were taken back.
func (a *authority) revoke(t *testing.T, taken pair) string {
	t.Helper()
	text, err := os.ReadFile(taken.Cert)
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(text)
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	list, err := x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
		Number: big.NewInt(1), ThisUpdate: time.Now(), NextUpdate: time.Now().Add(time.Hour),
		RevokedCertificateEntries: []x509.RevocationListEntry{
			{SerialNumber: cert.SerialNumber, RevocationTime: time.Now()},
		},
	}, a.cert, a.key)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(a.dir, "crl")
	if err := os.WriteFile(file, list, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func write(t *testing.T, file, label string, der []byte) {
	t.Helper()
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
}
