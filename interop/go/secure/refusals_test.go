package secure

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// A client that is refused often sees only a closed connection, and etcdctl
// tries again until its timeout. A failure is therefore no proof of a refusal.
// The proof is the line in which the server logs why the handshake failed.
var (
	// byTheServer matches the errors of a server that refuses a client's certificate.
	byTheServer = regexp.MustCompile(`^(tls|transport|x509): .*(certificate|does not match)|^client certificate authentication failed`)
	isRevoked   = regexp.MustCompile(`certificate serial \w+ revoked`)
	// byTheClient matches the TLS alerts of a client that refuses the server's certificate.
	byTheClient = regexp.MustCompile(`^remote error: tls: (bad certificate|unknown certificate)`)
)

// rejection objects unless a member's log, from an offset on, has a rejected
// connection whose error matches.
func rejection(m *harness.Member, from int, reason *regexp.Regexp) error {
	var others []string
	for text := range strings.Lines(m.Process().Output()[from:]) {
		var line struct{ Msg, Error string }
		if json.Unmarshal([]byte(text), &line) != nil || !strings.HasPrefix(line.Msg, "rejected connection on ") {
			continue
		}
		if reason.MatchString(line.Error) {
			return nil
		}
		others = append(others, line.Error)
	}
	return fmt.Errorf("%s logs no rejection like %v, only %q", m.Name, reason, others)
}

// mustFare runs an etcdctl, which must succeed if refusal is nil. Otherwise it
// must fail, and the member must log a rejection whose error matches refusal.
func mustFare(t *testing.T, what, tool string, m *harness.Member, refusal *regexp.Regexp, words ...string) {
	t.Helper()
	if refusal == nil {
		if o := over(tool, m, patience, words...); o.Status != 0 {
			t.Errorf("%s: %s at %s fails:\n%s", what, tool, m.Name, o.Stderr)
		}
		return
	}
	from := len(m.Process().Output())
	for timeout := 500 * time.Millisecond; ; timeout *= 2 { // until the handshake fits into it
		if o := over(tool, m, timeout, words...); o.Status == 0 {
			t.Errorf("%s: %s at %s succeeds", what, tool, m.Name)
			return
		}
		err := rejection(m, from, refusal)
		if err == nil {
			return
		}
		if timeout > patience/2 {
			t.Fatalf("%s: %s: %v", what, tool, err)
		}
	}
}

// With TLS 1.3, OpenSSL does not encrypt the alert by which it refuses a server's certificate.
func TestTheLogSaysWhyAnOpenSSLClientRefusedTheHandshake(t *testing.T) {
	harness.Needs(t, "openssl")
	if harness.SubjectIsReal() {
		t.Skip("etcd logs a bad record MAC")
	}
	server := newAuthority(t, "ca").issue(t, "server", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key)
	m.Start(t)
	reason := regexp.MustCompile("^remote error: tls: unknown certificate authority")
	// Several times, because the end of the connection can overtake the handshake's thread.
	for _, suite := range slices.Repeat([]string{"TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256"}, 8) {
		from := len(m.Process().Output())
		harness.Run(patience, "", nil, "openssl", "s_client", "-verify_return_error", "-ciphersuites", suite, m.Endpoint())
		harness.Await(t, suite, func() error { return rejection(m, from, reason) })
	}
}
