package launch

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// identity is a key and its certificate, in memory and as PEM files.
type identity struct {
	key               crypto.Signer
	cert              *x509.Certificate
	certFile, keyFile string
}

func newKey(t *testing.T, kind string) (key crypto.Signer) {
	t.Helper()
	var err error
	switch kind {
	case "P-256":
		key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	case "P-521":
		key, err = ecdsa.GenerateKey(elliptic.P521(), rand.Reader)
	case "RSA":
		key, err = rsa.GenerateKey(rand.Reader, 2048)
	case "Ed25519":
		_, key, err = ed25519.GenerateKey(rand.Reader)
	default:
		t.Fatalf("unknown kind of key: %s", kind)
	}
	harness.Must(t, err)
	return key
}

// newIdentity makes a certificate for 127.0.0.1 and localhost, or a CA if issuer is nil.
func newIdentity(t *testing.T, kind string, issuer *identity, changes ...func(*x509.Certificate)) *identity {
	t.Helper()
	dir := t.TempDir()
	made := &identity{key: newKey(t, kind), certFile: filepath.Join(dir, "crt"), keyFile: filepath.Join(dir, "key")}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "leaf"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, BasicConstraintsValid: true,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, DNSNames: []string{"localhost"},
	}
	if issuer == nil {
		template.Subject.CommonName, template.IsCA, template.KeyUsage = "ca", true, x509.KeyUsageCertSign
		issuer = &identity{key: made.key, cert: template}
	}
	for _, change := range changes {
		change(template)
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.cert, made.key.Public(), issuer.key)
	harness.Must(t, err)
	made.cert, err = x509.ParseCertificate(der)
	harness.Must(t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(made.key)
	harness.Must(t, err)
	harness.Must(t, os.WriteFile(made.certFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600))
	harness.Must(t, os.WriteFile(made.keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))
	return made
}

func (i *identity) forTLS() []tls.Certificate {
	return []tls.Certificate{{Certificate: [][]byte{i.cert.Raw}, PrivateKey: i.key}}
}

// flags make etcdctl present this identity and trust ca.
func (i *identity) flags(ca *identity) []string {
	return []string{"--cacert=" + ca.certFile, "--cert=" + i.certFile, "--key=" + i.keyFile}
}
