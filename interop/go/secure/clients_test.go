package secure

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"kvorum.dev/interop/harness"
)

// dial opens a Go client that speaks one version of TLS and trusts one authority.
func dial(t *testing.T, m *harness.Member, version uint16, ca *authority, shown *pair) *clientv3.Client {
	t.Helper()
	text, err := os.ReadFile(ca.File)
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{MinVersion: version, MaxVersion: version, RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(text)
	if shown != nil {
		own, err := tls.LoadX509KeyPair(shown.Cert, shown.Key)
		if err != nil {
			t.Fatal(err)
		}
		config.Certificates = []tls.Certificate{own}
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{"https://" + m.Endpoint()}, DialTimeout: patience, TLS: config, Logger: zap.NewNop(),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func TestTheGoClientIsServedOverEachVersionWithAndWithoutACertificate(t *testing.T) {
	ca := newAuthority(t, "ca")
	server, alice := ca.issue(t, "server", loopback, nil), ca.issue(t, "alice", nil, nil)
	asked := []string{"--trusted-ca-file=" + ca.File, "--client-cert-auth"}
	for name, shown := range map[string]*pair{"without": nil, "with": &alice} {
		m := overTLS(t, name, harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key)
		if shown != nil {
			m.Flags = append(m.Flags, asked...)
		}
		m.Start(t)
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			t.Run(fmt.Sprintf("%s a certificate, %s", name, tls.VersionName(version)), func(t *testing.T) {
				converse(t, dial(t, m, version, ca, shown))
				number := strings.TrimPrefix(tls.VersionName(version), "TLS ")
				if letsIn(t, m, m.Endpoint(), ca, pair{}, "--tlsv"+number, "--tls-max", number) != (shown == nil) {
					t.Error("curl without a certificate fares otherwise")
				}
			})
		}
	}
}

// converse uses a unary call and both kinds of stream.
func converse(t *testing.T, client *clientv3.Client) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	lease, err := client.Grant(ctx, 60)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.KeepAliveOnce(ctx, lease.ID); err != nil {
		t.Error(err)
	}
	put, err := client.Put(ctx, "a", time.Now().String(), clientv3.WithLease(lease.ID))
	if err != nil {
		t.Fatal(err)
	}
	seen := <-client.Watch(ctx, "a", clientv3.WithRev(put.Header.Revision))
	if len(seen.Events) != 1 || seen.Events[0].Kv.Lease != int64(lease.ID) {
		t.Errorf("watched %v, %v", seen, seen.Err())
	}
}
