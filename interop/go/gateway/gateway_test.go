package gateway

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"kvorum.dev/interop/harness"
)

const patience = 60 * time.Second

// compared are the headers that tell a client something.
var compared = []string{"Content-Type", "Grpc-Metadata-Content-Type", "Www-Authenticate", "Location", "Allow"}

// varying are fields that no two servers share.
var varying = map[string]bool{
	"TTL": true, "raft_term": true, "dbSize": true, "dbSizeInUse": true, "raftIndex": true, "raftAppliedIndex": true, "raftTerm": true,
}

type answer struct {
	status  int
	headers string
	body    any
}

func (a answer) String() string { return fmt.Sprintf("%d %s\n%v", a.status, a.headers, a.body) }

var client = &http.Client{
	Timeout:       patience,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

func ask(m *harness.Member, q request) (answer, error) {
	sent, err := http.NewRequest(q.method, "http://"+m.Endpoint()+q.path, strings.NewReader(q.body))
	if err != nil {
		return answer{}, err
	}
	for name, value := range q.headers {
		sent.Header.Set(name, value)
	}
	got, err := client.Do(sent)
	if err != nil {
		return answer{}, err
	}
	defer got.Body.Close()
	body, err := io.ReadAll(got.Body)
	if err != nil {
		return answer{}, err
	}
	return answer{got.StatusCode, comparedHeaders(got), meaning(string(body))}, nil
}

func comparedHeaders(got *http.Response) string {
	var headers strings.Builder
	for _, name := range compared {
		fmt.Fprintf(&headers, "%s: %q ", name, got.Header.Values(name))
	}
	return headers.String()
}

// meaning is what a body says, whatever it looks like.
func meaning(body string) any {
	var parsed any
	if err := json.Unmarshal([]byte(body), &parsed); err != nil {
		return body
	}
	return steady(parsed)
}

// steady leaves out what varies.
func steady(parsed any) any {
	switch value := parsed.(type) {
	case map[string]any:
		for name, inner := range value {
			if varying[name] {
				delete(value, name)
			} else {
				value[name] = steady(inner)
			}
			if leases, found := value[name].([]any); found && name == "leases" { // in any order
				slices.SortFunc(leases, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
			}
		}
	case []any:
		for i := range value {
			value[i] = steady(value[i])
		}
	case string:
		return strings.ReplaceAll(value, "\u00a0", " ")
	}
	return parsed
}

func both(t *testing.T, real, ours *harness.Member, q request) (answer, answer) {
	t.Helper()
	var answers [2]answer
	var wait sync.WaitGroup
	for i, m := range []*harness.Member{real, ours} {
		wait.Go(func() {
			var err error
			if answers[i], err = ask(m, q); err != nil {
				t.Errorf("%s: %v\n%v\n%s", m.Name, err, q, m.Death())
			}
		})
	}
	wait.Wait()
	return answers[0], answers[1]
}

func TestRequestsAreAnsweredAlike(t *testing.T) {
	seed := harness.Seed(t)
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	real, ours := harness.StartBoth(t, "--bcrypt-cost=4")
	real.AwaitStorageVersion(t)
	ours.AwaitStorageVersion(t)
	statuses := map[int]int{}
	different := 0
	requests := harness.Count(t, "KVORUM_REQUESTS", 1_000, 10_000)
	for i := range requests {
		q := draw(r)
		a, b := both(t, real, ours, q)
		statuses[a.status]++
		if !reflect.DeepEqual(a, b) {
			different++
			t.Errorf("request %d: %v\nreal: %v\nours: %v", i, q, a, b)
		}
		if different == 10 {
			t.Fatal("too many differences")
		}
	}
	t.Logf("%d requests, by status: %v", requests, statuses)
}

func TestLocksAndElectionsAreAnsweredAlike(t *testing.T) {
	real, ours := harness.StartBoth(t)
	for _, q := range [][2]string{
		{"/v3/lease/grant", `{"ID":1,"TTL":600}`},
		{"/v3/lock/lock", `{"name":"bA==","lease":1}`},
		{"/v3/lock/lock", `{"name":"bA==","lease":1}`},
		{"/v3/lock/lock", `{"name":"bA==","lease":99}`},
		{"/v3/lock/lock", `{"name":"","lease":1}`},
		{"/v3/lock/unlock", `{"key":"bC8x"}`},
		{"/v3/lock/unlock", `{}`},
		{"/v3/election/leader", `{"name":"ZQ=="}`},
		{"/v3/election/campaign", `{"name":"ZQ==","lease":1,"value":"YQ=="}`},
		{"/v3/election/campaign", `{"name":"ZQ==","lease":1,"value":"Yg=="}`},
		{"/v3/election/campaign", `{"name":"ZQ==","lease":99,"value":"Yg=="}`},
		{"/v3/election/leader", `{"name":"ZQ=="}`},
		{"/v3/election/proclaim", `{"leader":{"name":"ZQ==","key":"ZS8x","rev":5,"lease":1},"value":"Yw=="}`},
		{"/v3/election/proclaim", `{"leader":{"name":"ZQ==","key":"ZS8x","rev":6,"lease":1},"value":"Yw=="}`},
		{"/v3/election/proclaim", `{"leader":{"name":"ZQ==","lease":1},"value":"Yw=="}`},
		{"/v3/election/proclaim", `{"value":"Yw=="}`},
		{"/v3/election/resign", `{}`},
		{"/v3/election/resign", `{"leader":{"name":"ZQ==","key":"ZS8x","rev":1,"lease":1}}`},
		{"/v3/election/resign", `{"leader":{"name":"ZQ==","key":"ZS8x","rev":5,"lease":1}}`},
		{"/v3/election/leader", `{"name":"ZQ=="}`},
		{"/v3/kv/range", `{"key":"AA==","range_end":"AA=="}`},
	} {
		if a, b := both(t, real, ours, request{"POST", q[0], q[1], nil}); !reflect.DeepEqual(a, b) {
			t.Errorf("%s %s\nreal: %v\nours: %v", q[0], q[1], a, b)
		}
	}
}

// progress is in the answer to a progress request.
const progress = `"watch_id":"-1"`

// lines reads a stream up to the line that has the text last, at most 1,000.
func lines(t *testing.T, m *harness.Member, path, body, last string) []any {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	sent, err := http.NewRequestWithContext(ctx, "POST", "http://"+m.Endpoint()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	got, err := http.DefaultClient.Do(sent)
	if err != nil {
		t.Fatalf("%s: %v", m.Name, err)
	}
	defer got.Body.Close()
	all := []any{fmt.Sprint(got.StatusCode, got.Header["Content-Type"], got.Header["Grpc-Metadata-Content-Type"])}
	scanner := bufio.NewScanner(got.Body)
	scanner.Buffer(nil, 1<<26)
	for len(all) < 1000 && scanner.Scan() {
		all = append(all, meaning(scanner.Text()))
		if last != "" && strings.Contains(scanner.Text(), last) {
			// in etcd, progress may overtake the news that the watch is created
			if last == progress && len(all) == 2 && m.Binary == harness.Reference() && scanner.Scan() {
				return slices.Insert(all, 1, meaning(scanner.Text()))
			}
			return all
		}
	}
	if last != "" {
		t.Fatalf("%s: %s %s ended before %q: %v (%v)", m.Name, path, body, last, all, scanner.Err())
	}
	return all
}

func TestStreamsHaveTheSameLines(t *testing.T) {
	real, ours := harness.StartBoth(t)
	for _, body := range []string{`{"key":"YQ==","value":"MQ=="}`, `{"key":"Yg==","value":"Mg=="}`, `{"key":"YQ==","value":"ZW5k"}`} {
		both(t, real, ours, request{"POST", "/v3/kv/put", body, nil})
	}
	both(t, real, ours, request{"POST", "/v3/lease/grant", `{"ID":7,"TTL":600}`, nil})
	both(t, real, ours, request{"POST", "/v3/election/campaign", `{"name":"ZQ==","lease":7,"value":"dg=="}`, nil})
	for _, stream := range []struct{ path, body, last string }{
		{"/v3/watch", `{"create_request":{"key":"YQ==","start_revision":2}}`, "ZW5k"},
		{"/v3/watch", `{"createRequest":{"key":"AA==","rangeEnd":"AA==","startRevision":"2","prev_kv":true}}`, "ZW5k"},
		{"/v3/watch", `{"create_request":{"key":"YQ==","start_revision":2}} nonsense`, "ZW5k"},
		{"/v3/watch", `{"create_request":{"key":"YQ=="}}{"cancel_request":{"watch_id":0}}`, "canceled"},
		{"/v3/watch", `{"create_request":{"key":"YQ==","watch_id":3}}{"progress_request":{}}`, progress},
		{"/v3/lease/keepalive", `{"ID":"7"}{"ID":8} {"ID":7}`, ""},
		{"/v3/lease/keepalive", `{"ID":"7"} nonsense`, ""},
		{"/v3/lease/keepalive", ``, ""},
		{"/v3/election/observe", `{"name":"ZQ=="}`, "dg=="},
		{"/v3/election/observe", `{"name":5}`, ""},
		{"/v3/maintenance/snapshot", `x`, ""},
	} {
		a, b := lines(t, real, stream.path, stream.body, stream.last), lines(t, ours, stream.path, stream.body, stream.last)
		if !reflect.DeepEqual(a, b) {
			t.Errorf("%s %s\nreal: %v\nours: %v", stream.path, stream.body, a, b)
		}
	}
}

func TestAWebSocketBringsTheSameMessages(t *testing.T) {
	var heard [2][]any
	for i, m := range []*harness.Member{harness.StartReference(t), harness.StartSubject(t)} {
		dialer := websocket.Dialer{Subprotocols: []string{"Bearer", "token"}, HandshakeTimeout: patience}
		socket, answer, err := dialer.Dial("ws://"+m.Endpoint()+"/v3/watch", nil)
		if err != nil {
			t.Fatalf("%s: %v", m.Name, err)
		}
		heard[i] = append(heard[i], answer.StatusCode, answer.Header.Get("Sec-Websocket-Protocol"))
		_ = socket.SetReadDeadline(time.Now().Add(patience))
		for _, text := range []string{`{"create_request":{"key":"YQ=="}}`, `{"create_request":{"key":"Yg=="}}`} {
			if err := socket.WriteMessage(websocket.TextMessage, []byte(text)); err != nil {
				t.Fatalf("%s: %v", m.Name, err)
			}
			kind, message, err := socket.ReadMessage()
			if err != nil {
				t.Fatalf("%s: %v", m.Name, err)
			}
			heard[i] = append(heard[i], kind, meaning(string(message)))
		}
		socket.Close()
	}
	if !reflect.DeepEqual(heard[0], heard[1]) {
		t.Errorf("\nreal: %v\nours: %v", heard[0], heard[1])
	}
}
