package cluster

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/harness"
)

const leaseID, leaseTTL = 77, 10_000

// question is what one member asks another, as bytes.
type question struct{ method, path, clusterID, body string }

// inner is a LeaseInternalRequest about a lease below 128.
func inner(lease byte) string { return string([]byte{0x0a, 0x02, 0x08, lease}) }

// renewal is a LeaseKeepAliveRequest.
func renewal(lease byte) string { return string([]byte{0x08, lease}) }

var questions = []question{
	{"GET", "/members", "", ""},
	{"POST", "/members", "", ""},
	{"GET", "/members/", "", ""},
	{"GET", "/version", "", ""},
	{"PUT", "/version", "", ""},
	{"GET", "/downgrade/enabled", "", ""},
	{"POST", "/downgrade/enabled", "", ""},
	{"GET", "/members/hashkv", "", "{}"},
	{"GET", "/members/hashkv", "", `{"revision":3}`},
	{"GET", "/members/hashkv", "", `{"revision":1}`},
	{"GET", "/members/hashkv", "", `{"revision":999}`},
	{"GET", "/members/hashkv", "", ""},
	{"GET", "/members/hashkv", "", `{"revision":"x"}`},
	{"GET", "/members/hashkv", "abc", "{}"},
	{"POST", "/members/hashkv", "", "{}"},
	{"GET", "/members/promote/5", "", ""},
	{"POST", "/members/promote/5", "", ""},
	{"POST", "/members/promote/x", "", ""},
	{"POST", "/members/promote/", "", ""},
	{"POST", "/leases", "", renewal(leaseID)},
	{"POST", "/leases", "", renewal(5)},
	{"POST", "/leases", "", "\xff"},
	{"POST", "/leases", "", strings.Repeat("x", 100_000)},
	{"GET", "/leases", "", ""},
	{"POST", "/leases/internal", "", inner(leaseID)},
	{"POST", "/leases/internal", "", inner(5)},
	{"POST", "/leases/other", "", ""},
	{"GET", "/raft/probin", "", ""},
	{"GET", "/", "", ""},
}

// prepare gives a fresh member the same history as any other.
func prepare(t *testing.T, m *harness.Member) {
	t.Helper()
	m.AwaitStorageVersion(t)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn := m.Dial(t)
	kv := pb.NewKVClient(conn)
	for i := range 5 {
		if _, err := kv.Put(ctx, &pb.PutRequest{Key: fmt.Appendf(nil, "key%d", i%2), Value: []byte("value")}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := kv.Compact(ctx, &pb.CompactionRequest{Revision: 2, Physical: true}); err != nil {
		t.Fatal(err)
	}
	lease := &pb.LeaseGrantRequest{ID: leaseID, TTL: leaseTTL}
	if _, err := pb.NewLeaseClient(conn).LeaseGrant(ctx, lease); err != nil {
		t.Fatal(err)
	}
}

// justRenewed gives a LeaseInternalResponse back the whole seconds, up to a
// minute, that have passed since the renewal.
func justRenewed(body []byte) []byte {
	left := func(seconds uint64) []byte { return binary.AppendUvarint([]byte{0x18}, seconds) }
	for passed := range uint64(60) {
		body = bytes.Replace(body, left(leaseTTL-1-passed), left(leaseTTL-1), 1)
	}
	return body
}

// ask returns status, headers and body as one text.
func ask(t *testing.T, m *harness.Member, q question) string {
	t.Helper()
	url := fmt.Sprintf("http://127.0.0.1:%d%s", m.PeerPort, q.path)
	request, err := http.NewRequest(q.method, url, strings.NewReader(q.body))
	if err != nil {
		t.Fatal(err)
	}
	if q.clusterID != "" {
		request.Header.Set("X-Etcd-Cluster-ID", q.clusterID)
	}
	client := &http.Client{
		Timeout:       patience,
		Transport:     &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if err != nil {
		t.Fatalf("%s: %v", m.Name, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatalf("%s: %v", m.Name, err)
	}
	response.Header.Del("Date")
	if q.body == inner(leaseID) {
		body = justRenewed(body)
	}
	return fmt.Sprintf("%d %v %q", response.StatusCode, response.Header, body)
}

func TestMembersAnswerEachOtherAsTheRealEtcdDoes(t *testing.T) {
	real, ours := harness.StartBoth(t)
	prepare(t, real)
	prepare(t, ours)
	for _, q := range questions {
		if want, got := ask(t, real, q), ask(t, ours, q); got != want {
			t.Errorf("%s %s %.40q\nreal: %.600s\nours: %.600s", q.method, q.path, q.body, want, got)
		}
	}
}
