package secure

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// TestTenThousandUnfinishedHandshakesAreInNobodysWay has a crowd that connects
// and says nothing, half of a greeting, or all of it, and then no more.
func TestTenThousandUnfinishedHandshakesAreInNobodysWay(t *testing.T) {
	count := harness.Count(t, "KVORUM_HANDSHAKES", 2_000, 10_000) // a member keeps 1,000 at most
	ca := newAuthority(t, "ca")
	server := ca.issue(t, "server", loopback, nil)
	m := overTLS(t, "ours", harness.Subject(), "--cert-file="+server.Cert, "--key-file="+server.Key)
	m.Start(t)
	client := dial(t, m, tls.VersionTLS13, ca, nil)
	converse(t, client)
	before := resident(t, m)

	hello := greeting(t)
	began := time.Now()
	slowest := time.Duration(0)
	for i := range count {
		conn, err := net.DialTimeout("tcp", m.Endpoint(), patience)
		if err != nil {
			t.Fatalf("connection %d: %v", i, err)
		}
		defer conn.Close()
		// it may have been cut off for a newer one already
		_, _ = conn.Write(hello[:len(hello)*(i%3)/2])
		if i%(count/10) == count/20 {
			asked := time.Now()
			converse(t, client)                                // an existing client
			converse(t, dial(t, m, tls.VersionTLS13, ca, nil)) // and a new client
			slowest = max(slowest, time.Since(asked))
		}
	}
	grown := resident(t, m) - before
	fmt.Printf("%d unfinished handshakes in %v: %d MB more, others served within %v\n",
		count, time.Since(began).Round(time.Millisecond), grown>>20, slowest.Round(time.Millisecond))
	if grown > 256<<20 {
		t.Errorf("they took %d MB", grown>>20)
	}
	if harness.IsLongTier() && slowest > 10*time.Second { // by then the crowd's own deadlines would have made room
		t.Errorf("others waited %v", slowest)
	}
}

// greeting is what a client says first.
func greeting(t *testing.T) []byte {
	t.Helper()
	ours, theirs := net.Pipe()
	defer theirs.Close()
	go func() {
		_ = tls.Client(ours, &tls.Config{ServerName: "localhost"}).Handshake()
		ours.Close()
	}()
	hello := make([]byte, 16<<10)
	n, err := theirs.Read(hello)
	if err != nil {
		t.Fatal(err)
	}
	return hello[:n]
}

// resident is how much memory the server has.
func resident(t *testing.T, m *harness.Member) int64 {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.Process().Pid()))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), "VmRSS:")
	var kib int64
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		t.Fatal(err)
	}
	return kib << 10
}
