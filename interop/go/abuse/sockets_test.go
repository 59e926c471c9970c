package abuse

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

func TestTenThousandConnectionsWatchThroughTheGateway(t *testing.T) {
	count := harness.Count(t, "KVORUM_STREAMS", 1_000, 10_000)
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil || files.Max < uint64(count)+1_000 {
		t.Skipf("needs a limit of %d open files, and has %d", count+1_000, files.Max)
	}
	m := harness.StartSubject(t)
	const watch = `{"create_request":{"key":"aw=="}}`
	await := func(lines *bufio.Reader, text string) {
		if line, err := lines.ReadString('\n'); !strings.Contains(line, text) {
			t.Fatalf("no %s in %q: %v", text, line, err)
		}
	}
	var watches []*bufio.Reader
	for range count {
		conn, err := net.Dial("tcp", m.Endpoint())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(5 * time.Minute))
		fmt.Fprintf(conn, "POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s", len(watch), watch)
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewReader(answer.Body)
		await(lines, `"created":true`)
		watches = append(watches, lines)
	}
	if _, err := m.Client(t).Put(t.Context(), "k", "v"); err != nil {
		t.Fatal(err)
	}
	for _, lines := range watches {
		await(lines, `"value":"dg=="`)
	}
	mustServe(t, m)
}

func TestTwoMembersMayShareAPort(t *testing.T) {
	flags := []string{"--socket-reuse-port", "--socket-reuse-address"}
	first, second := harness.StartSubject(t, flags...), harness.NewMember(t, "second", harness.Subject(), flags...)
	second.ClientPort = first.ClientPort
	second.Start(t)
	first.Kill()
	mustServe(t, second)
}

func TestMemoryIsLockedOnRequest(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root: other users may lock too little memory")
	}
	m := harness.StartSubject(t, "--memory-mlock")
	mustServe(t, m)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.Process().Pid()))
	if err != nil || !regexp.MustCompile(`VmLck:\s+[1-9]`).Match(status) {
		t.Errorf("nothing is locked: %v\n%s", err, status)
	}
}
