package secure

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

// Both tools run each line. Only Go's sends a name with an underscore in its handshake, which the server must take.
func TestBothToolsTakeEachFormOfEndpointAndAuthority(t *testing.T) {
	t.Parallel()
	hosts := harness.NewHosts(t, "127.0.0.1 db.test db.test. shop_etcd_1")
	ca := newAuthority(t, "ca")
	server := ca.issue(t, "server", []string{"127.0.0.1", "db.test", "shop_etcd_1", "far.invalid"}, nil)
	m := overTLS(t, "ours", harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key)
	m.Start(t)
	env := append(startHTTPProxy(t, "PROXY"), "CA="+ca.File, "CAS="+filepath.Dir(joined(t, ca.File)),
		fmt.Sprint("PORT=", m.ClientPort), "ETCDCTL_DIAL_TIMEOUT=30s", "ETCDCTL_COMMAND_TIMEOUT=30s", "HTTPS_PROXY=", "https_proxy=")
	for name, line := range map[string]string{
		"a name that ends in a dot":        `"$0" --endpoints=https://db.test.:$PORT --cacert="$CA"`,
		"a name with an underscore":        `"$0" --endpoints=https://shop_etcd_1:$PORT --cacert="$CA"`,
		"no host":                          `"$0" --endpoints=:$PORT --insecure-skip-tls-verify`,
		"a name that only the proxy knows": `HTTPS_PROXY=$PROXY "$0" --endpoints=https://far.invalid:$PORT --cacert="$CA"`,
		"an authority in a pipe":           `"$0" --endpoints=https://127.0.0.1:$PORT --cacert=<(cat "$CA")`,
		"an authority in a directory":      `SSL_CERT_DIR=$CAS "$0" --endpoints=https://127.0.0.1:$PORT`,
	} {
		for _, tool := range harness.Both("etcdctl") {
			if o := harness.Run(patience, "", env, "bash", "-c", line+" put k v", hosts.Wrap(t, tool)); o.Stdout != "OK\n" {
				t.Errorf("%s: %s: %s", name, tool, o.Stderr)
			}
		}
	}
}

// Go reads a key by its content, whatever its label is. Go also finds an issuer without the serial number that a
// certificate may give for it, so an intermediate can be renewed with its key.
func TestMislabelledKeysAndARenewedIntermediateAreTaken(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t, "ca")
	intermediate := ca.appoint(t, "intermediate")
	issuerName := asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: 4, IsCompound: true, Bytes: ca.cert.RawSubject}
	formerIssuer := struct {
		KeyID  []byte          `asn1:"tag:0"`
		Issuer []asn1.RawValue `asn1:"tag:1"`
		Serial int             `asn1:"tag:2"`
	}{intermediate.cert.SubjectKeyId, []asn1.RawValue{issuerName}, 1}
	client := intermediate.issue(t, "client", nil, extension(false, formerIssuer, 2, 5, 29, 35))
	loaded, err := tls.LoadX509KeyPair(client.Cert, client.Key)
	harness.Must(t, err)
	pkcs8, err := x509.MarshalPKCS8PrivateKey(loaded.PrivateKey)
	harness.Must(t, err)
	write(t, client.Key, "EC PRIVATE KEY", pkcs8)
	server := ca.issue(t, "server", loopback, nil)
	text, err := os.ReadFile(server.Key)
	harness.Must(t, err)
	sec1, _ := pem.Decode(text)
	write(t, server.Key, "PRIVATE KEY", sec1.Bytes)

	m := overTLS(t, "ours", harness.Subject(),
		"--cert-file="+server.Cert, "--key-file="+server.Key, "--trusted-ca-file="+ca.File, "--client-cert-auth")
	m.Start(t)

	for _, tool := range harness.Both("etcdctl") {
		mustFare(t, "renewed", tool, m, nil,
			"--cacert="+ca.File, "--cert="+joined(t, client.Cert, intermediate.File), "--key="+client.Key, "get", "a")
	}
}

// The first name of the peer's address is localhost, which no wildcard covers.
func TestAWildcardCertificateMayCoverAnyNameOfAPeersAddress(t *testing.T) {
	t.Parallel()
	program := harness.NewHosts(t, "127.0.0.1 m1.peers.test").Wrap(t, harness.Subject())
	ca := newAuthority(t, "ca")
	m := cluster(t, peerFlags(ca.issue(t, "member", loopback, nil), ca.File), program)[0]

	for name, want := range map[string]bool{"*.peers.test": true, "*.others.test": false} {
		shown := ca.issue(t, "peer", []string{name}, nil)
		if letsIn(t, m, fmt.Sprintf("127.0.0.1:%d", m.PeerPort), ca, shown, "--http1.1") != want {
			t.Errorf("%s: let in %v", name, !want)
		}
	}
}
