package secure

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// clientOf trusts ca, keeps its session, and shows the chain that chainBelow makes.
func clientOf(t *testing.T, ca, root *authority, changes ...change) *tls.Config {
	config := chainBelow(t, root, changes...).client()
	config.InsecureSkipVerify, config.RootCAs = false, x509.NewCertPool()
	config.RootCAs.AddCert(ca.cert)
	config.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	return config
}

// startWithClientAuth starts a member that has a certificate of ca, and trusts ca and the others.
func startWithClientAuth(t *testing.T, ca *authority, others ...*authority) *harness.Member {
	trusted := []string{ca.File}
	for _, other := range others {
		trusted = append(trusted, other.File)
	}
	server := ca.issue(t, "server", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(),
		"--cert-file="+server.Cert, "--key-file="+server.Key, "--trusted-ca-file="+joined(t, trusted...), "--client-cert-auth")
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
