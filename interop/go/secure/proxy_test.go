package secure

import (
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// Members take a certificate's common name for the user.
func TestAProxyLendsItsClientsNoName(t *testing.T) {
	ca := newAuthority(t, "ca")
	server, named, nameless := ca.issue(t, "server", loopback, nil), ca.issue(t, "root", nil, nil), ca.issue(t, "", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(),
		"--cert-file="+server.Cert, "--key-file="+server.Key, "--trusted-ca-file="+ca.File, "--client-cert-auth")
	m.Start(t)
	for _, program := range []string{harness.Reference(), harness.Subject()} {
		o := harness.Run(patience, "", nil, program, "grpc-proxy", "start", "--endpoints="+m.Endpoint(),
			"--listen-addr="+harness.ReserveAddress(t),
			"--cacert="+ca.File, "--cert="+named.Cert, "--key="+named.Key)
		if o.Status != 1 || !strings.Contains(o.Stderr, "cert has non empty Common Name (root): "+named.Cert) {
			t.Errorf("%s ends with %d:\n%s", program, o.Status, o.Stderr)
		}
	}
	proxy := m.StartProxy(t, "grpc-proxy", "--cacert="+ca.File, "--cert="+nameless.Cert, "--key="+nameless.Key)
	if _, err := proxy.Client(t).Put(t.Context(), "k", "v"); err != nil {
		t.Error(err)
	}
	if page := harness.Page(t, proxy.Endpoint, "/metrics"); !strings.Contains(page, "\netcd_mvcc_put_total 1\n") {
		t.Errorf("not the member's metrics: %.200s", page)
	}
}
