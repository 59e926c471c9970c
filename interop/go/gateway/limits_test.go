package gateway

import (
	"bufio"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	requestMax = 100_000
	messageMax = requestMax + 512<<10
	// farTooLarge is more than the kernel's buffers hold, and more than Kvorum parses.
	farTooLarge = 8_000_000
)

// server is a member with a plain port and a TLS port.
type server struct {
	*harness.Member
	secure string
	config *tls.Config
}

func startWithLimits(t *testing.T) (real, ours server) {
	files, err := certs.Write(t.TempDir())
	harness.Must(t, err)
	config, err := files.ClientConfig()
	harness.Must(t, err)
	prepare := func(name, binary string) server {
		s := server{harness.NewMember(t, name, binary), harness.ReserveAddress(t), config}
		s.Flags = []string{
			"--listen-client-urls=http://" + s.Endpoint() + ",https://" + s.secure,
			"--cert-file=" + files.Cert, "--key-file=" + files.Key,
			fmt.Sprint("--max-request-bytes=", requestMax), "--bcrypt-cost=4",
		}
		return s
	}
	real, ours = prepare("real", harness.Reference()), prepare("ours", harness.Subject())
	harness.StartAll(t, real.Member, ours.Member)
	return real, ours
}

// style is a way in which clients send a request.
type style struct {
	secure, http2, chunked, expect, close bool
	// blocking clients, such as Python's, read only after they have sent everything.
	blocking bool
}

var styles = map[string]style{
	"HTTP/1.1":             {},
	"chunked":              {chunked: true},
	"100-continue":         {expect: true},
	"HTTP/2":               {secure: true, http2: true},
	"HTTP/2 no length":     {secure: true, http2: true, chunked: true},
	"HTTP/2 100-continue":  {secure: true, http2: true, expect: true},
	"blocking":             {blocking: true},
	"blocking chunked":     {blocking: true, chunked: true},
	"blocking close":       {blocking: true, close: true},
	"blocking TLS":         {blocking: true, secure: true},
	"blocking TLS close":   {blocking: true, secure: true, close: true},
	"blocking and expects": {blocking: true, expect: true},
}

func (s server) send(q request, how style) (answer, error) {
	scheme, address := "http://", s.Endpoint()
	if how.secure {
		scheme, address = "https://", s.secure
	}
	sent, err := http.NewRequest(q.method, scheme+address+q.path, strings.NewReader(q.body))
	if err != nil {
		return answer{}, err
	}
	for name, value := range q.headers {
		sent.Header.Set(name, value)
	}
	sent.Close = how.close
	if how.chunked {
		sent.ContentLength = -1
	}
	if how.expect {
		sent.Header.Set("Expect", "100-continue")
	}
	if how.blocking {
		return s.sendBlocking(sent, how.secure)
	}
	transport := &http.Transport{
		TLSClientConfig: s.config.Clone(), ForceAttemptHTTP2: how.http2, ExpectContinueTimeout: patience,
	}
	defer transport.CloseIdleConnections()
	got, err := (&http.Client{Transport: transport, Timeout: patience}).Do(sent)
	if err != nil {
		return answer{}, err
	}
	if how.http2 != (got.ProtoMajor == 2) {
		return answer{}, fmt.Errorf("the response came over %s", got.Proto)
	}
	return readAnswer(got)
}

func (s server) sendBlocking(sent *http.Request, secure bool) (answer, error) {
	conn, err := net.Dial("tcp", sent.URL.Host)
	if err != nil {
		return answer{}, err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(patience))
	if secure {
		config := s.config.Clone()
		config.ServerName = "localhost"
		conn = tls.Client(conn, config)
	}
	if err := sent.Write(conn); err != nil {
		return answer{}, err
	}
	for in := bufio.NewReader(conn); ; {
		got, err := http.ReadResponse(in, sent)
		if err != nil {
			return answer{}, err
		}
		if got.StatusCode != http.StatusContinue {
			return readAnswer(got)
		}
	}
}

// readAnswer gives a body as the list of its lines, so that a final newline is compared too.
func readAnswer(got *http.Response) (answer, error) {
	defer got.Body.Close()
	body, err := io.ReadAll(got.Body)
	if got.StatusCode != http.StatusOK {
		// An error has this header only if etcd's gateway has chosen the TLS port for its own calls, at random.
		got.Header.Del("Grpc-Metadata-Content-Type")
	}
	var all []any
	for line := range strings.SplitSeq(string(body), "\n") {
		all = append(all, meaning(line))
	}
	return answer{got.StatusCode, comparedHeaders(got), all}, err
}

// receivedSize is in the refusal of a message. Kvorum does not learn the size of one that is farTooLarge.
var receivedSize = regexp.MustCompile(`\(\d+ vs\.`)

func compare(t *testing.T, real, ours server, q request, how style, status int) {
	t.Helper()
	var texts [2]string
	for i, s := range []server{real, ours} {
		got, err := s.send(q, how)
		if err != nil || got.status != status {
			t.Errorf("%s: %s with %d bytes: expected %d: %v %.300v", s.Name, q.path, len(q.body), status, err, got)
			return
		}
		if texts[i] = got.String(); len(q.body) > farTooLarge {
			texts[i] = receivedSize.ReplaceAllString(texts[i], "(N vs.")
		}
	}
	// etcd's gateway and its gRPC server each have a timer for a deadline. The first to expire decides the text.
	texts[0] = strings.Replace(texts[0], "stream terminated by RST_STREAM with error code: CANCEL",
		"context deadline exceeded", 1)
	if texts[0] != texts[1] {
		t.Errorf("%s %.60s (%d bytes) %v\nreal: %.400s\nours: %.400s", q.path, q.body, len(q.body), q.headers, texts[0], texts[1])
	}
}

func zeros(n int) string { return base64.StdEncoding.EncodeToString(make([]byte, n)) }

// put is a request whose message has exactly that size, from 16 KiB to 2 MiB.
func put(size int) request {
	return request{"POST", "/v3/kv/put", `{"key":"YQ==","value":"` + zeros(size-7) + `"}`, nil}
}

func TestLimitsAndRefusalsAreAlike(t *testing.T) {
	real, ours := startWithLimits(t)
	t.Run("sizes", func(t *testing.T) { compareSizes(t, real, ours) })
	t.Run("other refusals reach a client that is sending", func(t *testing.T) { checkEarlyRefusals(t, ours) })
	t.Run("WebSocket", func(t *testing.T) { compareWebSockets(t, real, ours) })
	t.Run("errors", func(t *testing.T) { compareErrors(t, real, ours) })
}

func compareSizes(t *testing.T, real, ours server) {
	huge := put(farTooLarge)
	for name, how := range styles {
		t.Run(name, func(t *testing.T) {
			compare(t, real, ours, put(requestMax-100), how, 200)
			compare(t, real, ours, put(requestMax), how, 400)
			compare(t, real, ours, put(messageMax), how, 400)
			compare(t, real, ours, put(messageMax+1), how, 429)
			if harness.IsLongTier() || name == "blocking" || name == "blocking TLS close" || name == "HTTP/2" {
				compare(t, real, ours, huge, how, 429)
			}
		})
	}
	fits, tooLarge := zeros(messageMax-100), zeros(messageMax)
	for _, c := range []struct {
		path, body string
		status     int
	}{
		{"/v3/kv/range", `{"key":"` + fits + `"}`, 200},
		{"/v3/kv/range", `{"key":"` + tooLarge + `"}`, 429},
		{"/v3/kv/range", `{"key":"Yg==",` + strings.Repeat(" ", 2*messageMax-100) + `"limit":1}`, 200},
		{"/v3/kv/range", `{"key":"Yg=="}` + strings.Repeat(" ", 3*messageMax), 200},
		{"/v3/watch", `{"create_request":{"key":"` + tooLarge + `"}}`, 429},
		{"/v3/watch", `{"create_request":{"key":"` + zeros(farTooLarge) + `"}}`, 429},
		{"/v3/election/observe", `{"name":"` + tooLarge + `"}`, 429},
	} {
		compare(t, real, ours, request{"POST", c.path, c.body, nil}, styles["HTTP/2"], c.status)
	}
}

// checkEarlyRefusals has no comparison: etcd closes these connections after half a second.
func checkEarlyRefusals(t *testing.T, ours server) {
	body := strings.Repeat("x", farTooLarge)
	for _, name := range []string{"blocking", "blocking TLS close", "blocking and expects", "HTTP/2"} {
		for status, q := range map[int]request{
			400: {"POST", "/v3/kv/put", body, nil},
			404: {"POST", "/v3/kv/none", body, nil},
			405: {"POST", "/version", body, nil},
			431: {"GET", "/version", "", map[string]string{"Cookie": body}},
		} {
			if status == 431 && styles[name].http2 {
				continue // the client knows the limit from the settings
			}
			if got, err := ours.send(q, styles[name]); err != nil || got.status != status {
				t.Errorf("%s: expected %d: %v %v", name, status, err, got)
			}
		}
	}
}

// compareWebSockets sends a message that just fits, and then one that does not, each in one frame.
func compareWebSockets(t *testing.T, real, ours server) {
	var heard [2][]any
	for i, s := range []server{real, ours} {
		dialer := websocket.Dialer{HandshakeTimeout: patience, WriteBufferSize: 2 * messageMax}
		socket, _, err := dialer.Dial("ws://"+s.Endpoint()+"/v3/watch", nil)
		harness.Must(t, err)
		defer socket.Close()
		_ = socket.SetReadDeadline(time.Now().Add(patience))
		for _, size := range []int{messageMax - 100, messageMax} {
			harness.Must(t, socket.WriteMessage(websocket.TextMessage, []byte(`{"create_request":{"key":"`+zeros(size)+`"}}`)))
			_, message, err := socket.ReadMessage()
			if err != nil {
				t.Fatalf("%s: after %d bytes: %v", s.Name, size, err)
			}
			heard[i] = append(heard[i], meaning(string(message)))
		}
	}
	if !reflect.DeepEqual(heard[0], heard[1]) {
		t.Errorf("\nreal: %v\nours: %v", heard[0], heard[1])
	}
}

// compareErrors leaves authentication on.
func compareErrors(t *testing.T, real, ours server) {
	check := func(status int, path, body string, header ...string) {
		t.Helper()
		q := request{"POST", path, body, map[string]string{}}
		if len(header) > 0 {
			q.headers[header[0]] = header[1]
		}
		compare(t, real, ours, q, styles["HTTP/1.1"], status)
		compare(t, real, ours, q, styles["HTTP/2"], status)
	}
	for _, path := range []string{"/v3/kv/range", "/v3/election/observe", "/v3/maintenance/snapshot", "/v3/watch"} {
		check(400, path, `{}`, "Grpc-Timeout", "soon")
		check(504, path, `{}`, "Grpc-Timeout", "1n")
	}
	check(400, "/v3/election/observe", `{"name":5}`)
	check(504, "/v3/election/observe", `{"name":"ZQ=="}`, "Grpc-Timeout", "200m")

	for _, q := range [][2]string{
		{"/v3/auth/user/add", `{"name":"root","password":"pw"}`},
		{"/v3/auth/user/grant", `{"user":"root","role":"root"}`},
		{"/v3/auth/enable", `{}`},
	} {
		compare(t, real, ours, request{"POST", q[0], q[1], nil}, style{}, 200)
	}
	check(400, "/v3/kv/range", `{"key":"YQ=="}`)
	check(401, "/v3/kv/range", `{"key":"YQ=="}`, "Authorization", "wrong.1")
	check(400, "/v3/maintenance/snapshot", `{}`)
	check(401, "/v3/maintenance/snapshot", `{}`, "Authorization", "wrong.1")
}
