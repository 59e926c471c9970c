package secure

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// visit makes one request on a new connection, and says whether its session was resumed.
func visit(m *harness.Member, config *tls.Config) (resumed bool, err error) {
	connection, err := tls.Dial("tcp", m.Endpoint(), config)
	if err != nil {
		return false, err
	}
	defer connection.Close()
	connection.SetDeadline(time.Now().Add(patience))
	fmt.Fprint(connection, "GET /version HTTP/1.0\r\n\r\n") // after a failure, the read has the server's alert
	_, err = io.ReadFull(connection, make([]byte, 1))
	return connection.ConnectionState().DidResume, err
}

// clientOf trusts ca, keeps its session, and shows the chain that chainBelow makes.
func clientOf(t *testing.T, ca, root *authority, changes ...change) *tls.Config {
	shown, _ := chainBelow(t, root, changes...)
	roots := x509.NewCertPool()
	roots.AddCert(ca.cert)
	return &tls.Config{
		RootCAs: roots, ClientSessionCache: tls.NewLRUClientSessionCache(1),
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &shown, nil },
	}
}

func startWithClientAuth(t *testing.T, ca *authority) *harness.Member {
	server := ca.issue(t, "server", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(),
		"--cert-file="+server.Cert, "--key-file="+server.Key, "--trusted-ca-file="+ca.File, "--client-cert-auth")
	m.Start(t)
	return m
}

func TestASessionIsNotResumedAfterItsIssuerHasExpired(t *testing.T) {
	ca := newAuthority(t, "ca")
	m := startWithClientAuth(t, ca)
	var end time.Time
	var clients []*tls.Config
	harness.Await(t, "resumed sessions", func() error { // a slow machine may need a second issuer
		end = time.Now().Add(4 * time.Second)
		clients = nil
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			config := clientOf(t, ca, ca, func(issuer *x509.Certificate) { issuer.NotAfter = end }, unchanged)
			config.MaxVersion = version
			_, first := visit(m, config)
			if resumed, second := visit(m, config); first != nil || second != nil || !resumed {
				return fmt.Errorf("%s: %v, then %v, resumed: %v", tls.VersionName(version), first, second, resumed)
			}
			clients = append(clients, config)
		}
		return nil
	})
	harness.Await(t, "the issuer's end", func() error {
		if time.Since(end) < time.Second {
			return errors.New("it is still valid")
		}
		return nil
	})
	for _, config := range clients {
		if _, err := visit(m, config); err == nil {
			t.Errorf("%s: the client is served", tls.VersionName(config.MaxVersion))
		}
	}
}

func TestTheAlertSaysWhyAClientIsRefused(t *testing.T) {
	ca := newAuthority(t, "ca")
	m := startWithClientAuth(t, ca)
	expired := func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Second) }
	forServers := func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} }
	for alert, config := range map[string]*tls.Config{
		"unknown certificate authority": clientOf(t, ca, newAuthority(t, "other"), unchanged),
		"expired certificate":           clientOf(t, ca, ca, expired),
		"bad certificate":               clientOf(t, ca, ca, forServers),
	} {
		if _, err := visit(m, config); err == nil || err.Error() != "remote error: tls: "+alert {
			t.Errorf("got %v, want the alert %q", err, alert)
		}
	}
}
