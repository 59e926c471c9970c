package differential

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	health "google.golang.org/grpc/health/grpc_health_v1"

	"kvorum.dev/interop/harness"
)

// The archive contains grpc-java and Guava for `etcd grpc-proxy` only. The
// JVM's log also names the classes that the start-up cache preloads.
func TestAMemberLoadsNeitherGRPCJavaNorGuava(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("the real etcd has no classes")
	}
	registry := harness.StartReference(t)
	if _, err := registry.Client(t).Put(t.Context(), "/_etcd/registry/token/_config/size", "1"); err != nil {
		t.Fatal(err)
	}
	log := filepath.Join(t.TempDir(), "classes.log")
	var m *harness.Member
	client, traces := startTraced(t, func(tb testing.TB, flags ...string) *harness.Member {
		m = harness.NewMember(tb, "ours", harness.Subject(), append(flags,
			"--initial-cluster=", "--discovery-token=token", "--discovery-endpoints="+registry.Endpoint())...)
		m.Env = append(os.Environ(), "KVORUM_JAVA_OPTS=-Xlog:class+load:file="+log+":none:filecount=0")
		m.Start(tb)
		return m
	}, 1_000_000)

	useEachKindOfCall(t, m, client)
	traces.await(t, 2)
	m.Terminate(t)

	loaded, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	for _, class := range []string{".DiscoveryService ", ".OtlpSender "} {
		if !strings.Contains(string(loaded), class) {
			t.Errorf("the log of loaded classes lacks %s", class)
		}
	}
	unwanted := regexp.MustCompile(`(?m)^(io\.grpc|com\.google\.common)\.\S+`).FindAllString(string(loaded), -1)
	if len(unwanted) > 0 {
		t.Errorf("%d classes were loaded, first:\n%s", len(unwanted), strings.Join(unwanted[:min(len(unwanted), 20)], "\n"))
	}
}

func useEachKindOfCall(t *testing.T, m *harness.Member, client *clientv3.Client) {
	t.Helper()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx := t.Context()
	lease, err := client.Grant(ctx, 600)
	must(lease, err)
	must(client.KeepAliveOnce(ctx, lease.ID))
	must(client.Put(ctx, "k", "v"))
	if _, err := client.Get(ctx, "k", clientv3.WithRev(99)); err == nil {
		t.Error("a future revision was read")
	}
	if response := <-client.Watch(ctx, "k", clientv3.WithRev(1)); len(response.Events) != 1 {
		t.Errorf("the watch gave %v", response)
	}
	snapshot, err := client.SnapshotWithVersion(ctx)
	must(snapshot, err)
	must(io.Copy(io.Discard, snapshot.Snapshot))
	must(health.NewHealthClient(client.ActiveConnection()).Check(ctx, &health.HealthCheckRequest{}))

	response, err := http.Post("http://"+m.Endpoint()+"/v3/kv/range", "application/json", strings.NewReader(`{"key":"aw=="}`))
	must(response, err)
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); err != nil || !strings.Contains(string(body), `"value":"dg=="`) {
		t.Errorf("the JSON gateway gave %s, %v", body, err)
	}
	harness.Page(t, m.Endpoint(), "/health")
	harness.Page(t, m.Endpoint(), "/metrics")
}
