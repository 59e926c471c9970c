package platforms

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"kvorum.dev/interop/harness"
)

// checkNativeTLS shows that BoringSSL serves, and accepts a certificate that it
// would refuse by default for its curve.
func (i *installation) checkNativeTLS() {
	key, err := ecdsa.GenerateKey(elliptic.P521(), rand.Reader)
	harness.Must(i.t, err)
	template := &x509.Certificate{
		NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{{127, 0, 0, 1}}, KeyUsage: x509.KeyUsageDigitalSignature,
	}
	template.Subject.CommonName = "both"
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	harness.Must(i.t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	harness.Must(i.t, err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	harness.Must(i.t, os.WriteFile("crt", certificate, 0o600))
	harness.Must(i.t, os.WriteFile("key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))

	i.plan("secure")
	m := i.members[0]
	url := fmt.Sprintf("https://127.0.0.1:%d", m.clientPort)
	i.start(m, "secure", "--listen-client-urls="+url, "--advertise-client-urls="+url,
		"--cert-file=crt", "--key-file=key", "--trusted-ca-file=crt", "--client-cert-auth")
	i.awaitLog(m, `"library":"BoringSSL"`)
	config := &tls.Config{
		RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
	}
	config.RootCAs.AppendCertsFromPEM(certificate)
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: patience}
	response, err := client.Get(url + "/version")
	harness.Must(i.t, err)
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		i.t.Errorf("/version: %s", response.Status)
	}
}
