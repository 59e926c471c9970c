package launch

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// tlsProxy terminates TLS in front of a member, demands a client certificate, and records the handshakes.
type tlsProxy struct {
	address string
	lock    sync.Mutex
	hellos  []*tls.ClientHelloInfo
}

func startTLSProxy(t *testing.T, m *harness.Member, ca, server *identity, change func(*tls.Config)) *tlsProxy {
	t.Helper()
	proxy := &tlsProxy{}
	config := &tls.Config{
		Certificates: server.forTLS(), NextProtos: []string{"h2"},
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool(),
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			proxy.lock.Lock()
			defer proxy.lock.Unlock()
			proxy.hellos = append(proxy.hellos, hello)
			return nil, nil
		},
	}
	config.ClientCAs.AddCert(ca.cert)
	if change != nil {
		change(config)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	harness.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	proxy.address = listener.Addr().String()
	go func() {
		for {
			plain, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(plain, config, m.Endpoint())
		}
	}()
	return proxy
}

func forward(plain net.Conn, config *tls.Config, target string) {
	defer plain.Close()
	client := tls.Server(plain, config)
	if client.Handshake() != nil {
		_, _ = io.Copy(io.Discard, plain) // closing with unread data could lose the alert
		return
	}
	member, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer member.Close()
	go func() { _, _ = io.Copy(client, member) }()
	_, _ = io.Copy(member, client)
}

// handshakes names the implementation of each handshake so far. Only the JDK offers TLS 1.2.
func (p *tlsProxy) handshakes() string {
	p.lock.Lock()
	defer p.lock.Unlock()
	var names []string
	for _, hello := range p.hellos {
		name := "Conscrypt"
		if slices.Contains(hello.SupportedVersions, tls.VersionTLS12) {
			name = "JDK"
		}
		names = append(names, strings.TrimSpace(name+" "+hello.ServerName))
	}
	return strings.Join(names, ", ")
}

func putOverTLS(address string, timeout time.Duration, env []string, flags ...string) harness.Outcome {
	return harness.Run(2*patience, "", env, append([]string{
		harness.SubjectTool("etcdctl"), "put", "key", "value", "--endpoints=https://" + address,
		"--dial-timeout=" + timeout.String(), "--command-timeout=" + timeout.String(),
	}, flags...)...)
}

func TestEtcdctlUsesTheJDKWhereConscryptCannotConnect(t *testing.T) {
	m := harness.StartSubject(t)
	curve := func(id tls.CurveID) func(*tls.Config) {
		return func(c *tls.Config) { c.CurvePreferences = []tls.CurveID{id} }
	}
	for _, c := range []struct {
		name, ca, server, client string
		change                   func(*tls.Config)
		host, options, want      string
	}{
		{name: "P-256 keys", want: "Conscrypt"},
		{name: "RSA keys", ca: "RSA", server: "RSA", client: "RSA", want: "Conscrypt"},
		{name: "a host name", host: "localhost", want: "Conscrypt localhost"},
		{name: "an Ed25519 CA and a P-521 client", ca: "Ed25519", client: "P-521", want: "Conscrypt"},
		{name: "key exchange by P-256", change: curve(tls.CurveP256), want: "Conscrypt"},
		{name: "key exchange by P-521", change: curve(tls.CurveP521), want: "Conscrypt, JDK"},
		{name: "TLS 1.2", change: func(c *tls.Config) { c.MaxVersion = tls.VersionTLS12 }, want: "Conscrypt, JDK"},
		{name: "a P-521 server", server: "P-521", want: "Conscrypt, JDK"},
		{name: "an Ed25519 client", client: "Ed25519", want: "JDK"},
		{name: "a setting of the JDK", options: "-Djdk.tls.namedGroups=x25519,secp256r1", want: "JDK"},
		{name: "no native library", options: "-Djava.library.path=/nowhere", want: "JDK"},
	} {
		t.Run(c.name, func(t *testing.T) {
			ca := newIdentity(t, cmp.Or(c.ca, "P-256"), nil)
			proxy := startTLSProxy(t, m, ca, newIdentity(t, cmp.Or(c.server, "P-256"), ca), c.change)
			address := strings.Replace(proxy.address, "127.0.0.1", cmp.Or(c.host, "127.0.0.1"), 1)
			client := newIdentity(t, cmp.Or(c.client, "P-256"), ca)
			o := putOverTLS(address, patience, []string{"KVORUM_JAVA_OPTS=" + c.options}, client.flags(ca)...)
			if o != (harness.Outcome{Stdout: "OK\n"}) || proxy.handshakes() != c.want {
				t.Errorf("%+v after the handshakes %q, want %q", o, proxy.handshakes(), c.want)
			}
		})
	}
}

func TestEtcdctlWithConscryptSaysWhyAHandshakeFails(t *testing.T) {
	m := harness.StartSubject(t)
	ca, rsaCA := newIdentity(t, "P-256", nil), newIdentity(t, "RSA", nil)
	server, client := newIdentity(t, "P-256", ca), newIdentity(t, "P-256", ca)
	elsewhere := newIdentity(t, "P-256", ca, func(c *x509.Certificate) { c.IPAddresses = []net.IP{{127, 0, 0, 2}} })
	for _, c := range []struct {
		name   string
		server *identity
		flags  []string
		want   string
	}{
		// all CAs have the same name, so only the signature tells them apart
		{"another ECDSA CA", server, client.flags(newIdentity(t, "P-256", nil)), "signed by unknown authority"},
		{"another RSA CA", newIdentity(t, "P-256", rsaCA), client.flags(newIdentity(t, "RSA", nil)), "unknown authority"},
		{"another host", elsewhere, client.flags(ca), "valid for 127.0.0.2, not 127.0.0.1"},
		{"a server without its key", &identity{cert: server.cert, key: client.key}, client.flags(ca), "handshake failed"},
		{"no client certificate", server, []string{"--cacert=" + ca.certFile}, "remote error: tls: certificate required"},
		{
			"an unknown client", server, newIdentity(t, "P-256", rsaCA).flags(ca),
			"remote error: tls: unknown certificate authority",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel() // each waits for its timeout
			proxy := startTLSProxy(t, m, ca, c.server, nil)
			for timeout := time.Second; ; timeout *= 2 { // until the handshakes fit into it
				o := putOverTLS(proxy.address, timeout, nil, c.flags...)
				if o.Status != 0 && strings.Contains(o.Stderr, c.want) {
					break
				}
				if o.Status == 0 || timeout > patience/2 {
					t.Fatalf("%+v, want %q", o, c.want)
				}
			}
			if !strings.HasPrefix(proxy.handshakes(), "Conscrypt") {
				t.Errorf("the handshakes were %q", proxy.handshakes())
			}
		})
	}
}

// The JVM generates a few classes at every start, and never caches those of JFR's events.
func TestACallOverTLSFindsItsClassesInTheStartUpCache(t *testing.T) {
	m := harness.StartSubject(t)
	for _, kind := range []string{"P-256", "RSA"} {
		ca := newIdentity(t, kind, nil)
		proxy := startTLSProxy(t, m, ca, newIdentity(t, kind, ca), nil)
		log := filepath.Join(t.TempDir(), "classes")
		env := []string{mustUseCache + " -Xlog:class+load:file=" + log}
		if o := putOverTLS(proxy.address, patience, env, newIdentity(t, kind, ca).flags(ca)...); o.Status != 0 {
			t.Fatalf("%s: %+v", kind, o)
		}
		if missing := uncachedClasses(t, log); len(missing) > 25 {
			t.Errorf("%s: %d classes are not in the cache:\n%s", kind, len(missing), strings.Join(missing, ""))
		}
	}
}
