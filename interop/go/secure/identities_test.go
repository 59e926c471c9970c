package secure

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc/metadata"

	"kvorum.dev/interop/harness"
)

// addMappedUsers enables authentication. The user app may use /app/, and admin has the role root.
func addMappedUsers(t *testing.T, m *harness.Member) {
	for _, command := range []string{
		"user add root:secret", "user grant-role root root", "user add admin --no-password", "user grant-role admin root",
		"user add app --no-password", "role add app", "role grant-permission app readwrite /app/ --prefix",
		"user grant-role app app", "auth enable",
	} {
		run(t, m, strings.Fields(command)...)
	}
}

func TestABadTokenIsRefusedWithItsReasonInTheLog(t *testing.T) {
	i, stranger := newIssuer(t), newIssuer(t)
	m := harness.StartSubject(t, "--auth-identity-file="+i.file)
	addMappedUsers(t, m)
	connection := m.Dial(t)
	use := func(token string) (asHeader, asPassword error) {
		_, asHeader = pb.NewKVClient(connection).Put(metadata.AppendToOutgoingContext(t.Context(), "token", token), &pb.PutRequest{Key: []byte("/app/a")})
		_, asPassword = pb.NewAuthClient(connection).Authenticate(t.Context(), &pb.AuthenticateRequest{Name: "app", Password: token})
		return asHeader, asPassword
	}
	if asHeader, asPassword := use(i.token(nil, nil)); asHeader != nil || asPassword != nil {
		t.Fatalf("a good token: %v, %v", asHeader, asPassword)
	}
	now := time.Now().Unix()
	for _, c := range []struct{ reason, token string }{
		{`issuer \"https://issuer.example/\" is not known`, i.token(nil, claims{"iss": "https://issuer.example/"})},
		{`issuer \"\" is not known`, i.token(nil, claims{"iss": nil})},
		{`audience is \"[other]\", not etcd`, i.token(nil, claims{"aud": "other"})},
		{`audience is \"[]\", not etcd`, i.token(nil, claims{"aud": nil})},
		{`algorithm \"HS256\" is not allowed`, i.token(claims{"alg": "HS256"}, nil)},
		{"has no signature", i.token(claims{"alg": "none"}, nil)},
		{"Invalid signature", stranger.token(nil, nil)},
		{`key ID \"2\"`, stranger.token(claims{"kid": "2", "jwk": claims{"kty": "RSA", "e": "AQAB", "n": encoded(stranger.key.N.Bytes())}}, nil)},
		{"logout+jwt not allowed", i.token(claims{"typ": "logout+jwt"}, nil)},
		{"expired at", i.token(nil, claims{"exp": now - 1})},
		{"has no expiry", i.token(nil, claims{"exp": nil})},
		{"is not valid before", i.token(nil, claims{"nbf": now + 600})},
		{"is too large", i.token(nil, claims{"groups": strings.Repeat("x", 16<<10)})},
		{"is malformed", i.token(nil, claims{"exp": "soon"})},
		{"#shop:other is not mapped", i.token(nil, claims{"sub": "shop:other"})},
		{"#shop:gone", i.token(nil, claims{"sub": "shop:gone"})},
		{"#staff:ann", i.token(nil, claims{"sub": "staff:ann"})},
	} {
		from := len(m.Process().Output())
		asHeader, asPassword := use(c.token)
		if !strings.Contains(fmt.Sprint(asHeader), "invalid auth token") || !strings.Contains(fmt.Sprint(asPassword), "authentication failed") {
			t.Errorf("%s: %v, %v", c.reason, asHeader, asPassword)
		}
		harness.Await(t, c.reason, func() error {
			if log := m.Process().Output()[from:]; strings.Count(log, c.reason) < 2 {
				return fmt.Errorf("the log has %s", log)
			}
			return nil
		})
	}
	for _, reason := range []string{"the user nobody, which does not exist", "the user admin, which has the role root", "the login names another user"} {
		harness.Must(t, m.Process().AwaitLog(reason, patience))
	}
	if strings.Contains(m.Process().Output(), "eyJ") {
		t.Error("the log has a token")
	}
}

func TestGosClientsLogInWithACertificateThatHasOnlyAURI(t *testing.T) {
	ca, secure, audit := newAuthority(t, "ca"), harness.ReserveAddress(t), filepath.Join(t.TempDir(), "audit")
	server := ca.issue(t, "server", loopback, nil)
	m := harness.NewMember(t, "ours", harness.Subject(), "--auth-identity-file="+newIssuer(t).file, "--audit-log-path="+audit,
		"--cert-file="+server.Cert, "--key-file="+server.Key, "--trusted-ca-file="+ca.File, "--client-cert-auth")
	m.Flags = append(m.Flags, "--listen-client-urls=http://"+m.Endpoint()+",https://"+secure)
	m.Start(t)
	addMappedUsers(t, m)
	issue := func(commonName string, paths ...string) pair {
		return ca.issue(t, commonName, nil, func(c *x509.Certificate) {
			for _, path := range paths {
				c.URIs = append(c.URIs, &url.URL{Scheme: "spiffe", Host: "example.org", Path: path})
			}
		})
	}
	shop := issue("", "/shop/orders")
	for _, c := range []struct {
		shown     pair
		key, want string
	}{
		{shop, "/app/a", "OK"},
		{shop, "/other", "permission denied"},
		{issue("root", "/shop/orders"), "/other", "permission denied"},
		{issue("app", "/unmapped"), "/app/a", "OK"},
		{issue("", "/shop-test/orders"), "/app/a", "user name is empty"},
		{issue("", "/shop/orders", "/other"), "/app/a", "user name is empty"},
		{issue("", "/staff/ann"), "/app/a", "permission denied"},
	} {
		for _, tool := range harness.Both("etcdctl") {
			o := harness.Run(patience, "", nil, tool, "--endpoints=https://"+secure, "--command-timeout=30s", "--dial-timeout=30s",
				"--cacert="+ca.File, "--cert="+c.shown.Cert, "--key="+c.shown.Key, "put", c.key, "value")
			if !strings.Contains(o.Stdout+o.Stderr, c.want) {
				t.Errorf("%s, %v: %s%s", tool, c, o.Stdout, o.Stderr)
			}
		}
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(shop.Cert, shop.Key))}}
	config.RootCAs.AddCert(ca.cert)
	client := must(clientv3.New(clientv3.Config{Endpoints: []string{secure}, TLS: config, Logger: zap.NewNop()}))
	defer client.Close()
	_, err := client.Put(t.Context(), "/app/b", "value")
	harness.Must(t, err)
	for _, reason := range []string{"shop-test/orders is not mapped", "is one of several URIs", "which has the role root"} {
		harness.Must(t, m.Process().AwaitLog(reason, patience))
	}
	m.Terminate(t)
	if log := string(must(os.ReadFile(audit))); !strings.Contains(log, `"user":"app","identity":"spiffe://example.org/shop/orders"`) {
		t.Errorf("the audit log lacks the two names:\n%s", log)
	}
}

func TestOutsideTokensWorkBesideEtcdAndEndAWatchWhenTheyExpire(t *testing.T) {
	i := newIssuer(t)
	members := cluster(t, []string{"--peer-auto-tls"}, harness.Reference(), harness.Subject())
	real, ours := members[0], members[1]
	ours.Terminate(t)
	ours.Flags = append(ours.Flags, "--auth-identity-file="+i.file)
	ours.Start(t)
	addMappedUsers(t, ours)
	for _, tool := range harness.Both("etcdctl") {
		for _, login := range []string{"--user=app:" + i.token(nil, nil), "--auth-jwt-token=" + i.token(nil, nil)} {
			harness.MustRun(t, tool, "--endpoints="+ours.Endpoint(), "--command-timeout=30s", "--dial-timeout=30s", login, "put", "/app/a", "value")
		}
	}
	run(t, ours, "--auth-jwt-token="+i.token(nil, claims{"sub": "operator"}), "user", "add", "new:secret")
	if got := run(t, real, "--user=root:secret", "get", "/app/a", "-w", "fields"); !strings.Contains(got, `"Version" : 4`) {
		t.Errorf("etcd has %s", got)
	}

	report := harness.Run(patience, "", nil, harness.SubjectTool("etcdctl"), "--endpoints="+ours.Endpoint(), "--user=root:secret", "doctor")
	if !strings.Contains(report.Stdout, "identities-differ") || !strings.Contains(report.Stdout, "etcd (m0)") {
		t.Errorf("doctor says %s%s", report.Stdout, report.Stderr)
	}

	end := time.Now().Add(5 * time.Second).Unix()
	client := must(clientv3.New(clientv3.Config{
		Endpoints: []string{ours.Endpoint()}, Username: "app", Password: i.token(nil, claims{"exp": end}), Logger: zap.NewNop(),
	}))
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var last clientv3.WatchResponse
	for last = range client.Watch(ctx, "/app/a") { // a progress notification comes first
	}
	if !strings.Contains(fmt.Sprint(last.Err()), "authentication failed") || time.Now().Unix() < end {
		t.Errorf("the watch ends with %v", last.Err())
	}
}

func TestOutsideTokensWorkBesideEtcdsJWTsAndForClusterCommands(t *testing.T) {
	i, secret := newIssuer(t), filepath.Join(t.TempDir(), "secret")
	harness.Must(t, os.WriteFile(secret, []byte("secret"), 0o600))
	m := harness.StartSubject(t, "--auth-identity-file="+i.file, "--auth-token=jwt,sign-method=HS256,priv-key="+secret,
		"--self-heal", "--cluster-commands")
	addMappedUsers(t, m)
	run(t, m, "--user=root:secret", "put", "/app/a", "value")
	run(t, m, "--user=app:"+i.token(nil, nil), "put", "/app/a", "value")
	operator := i.token(nil, claims{"sub": "operator"})
	for login, refusal := range map[string]string{
		"--user=root:" + operator: "", "--auth-jwt-token=" + operator: "",
		"--auth-jwt-token=" + i.token(nil, nil):                                  "permission denied",
		"--auth-jwt-token=" + i.token(nil, claims{"sub": "staff:ann"}):           "user name is empty",
		"--auth-jwt-token=" + newIssuer(t).token(nil, claims{"sub": "operator"}): "invalid auth token",
	} {
		o := harness.Run(patience, "", nil, harness.SubjectTool("etcdctl"), "--endpoints="+m.Endpoint(), login, "cluster", "recover")
		if !strings.Contains(o.Stdout+o.Stderr, cmp.Or(refusal, "needs no recovery")) {
			t.Errorf("want %q: %s%s", refusal, o.Stdout, o.Stderr)
		}
	}
}

func TestManyWorkloadsLogInAtOnce(t *testing.T) {
	i := newIssuer(t)
	m := harness.StartSubject(t, "--auth-identity-file="+i.file)
	addMappedUsers(t, m)
	tokens := make([]string, harness.Count(t, "KVORUM_TOKENS", 500, 10_000))
	for n := range tokens {
		tokens[n] = i.token(nil, claims{"jti": fmt.Sprint(n)})
	}
	var running sync.WaitGroup
	began := time.Now()
	for part := range slices.Chunk(tokens, 100) {
		keys := pb.NewKVClient(m.Dial(t))
		for _, token := range part {
			running.Go(func() {
				if _, err := keys.Range(metadata.AppendToOutgoingContext(t.Context(), "token", token), &pb.RangeRequest{Key: []byte("/app/a")}); err != nil {
					t.Error(err)
				}
			})
		}
	}
	running.Wait()
	t.Logf("%d new tokens take %v", len(tokens), time.Since(began))
}
