package cluster

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"kvorum.dev/interop/harness"
)

func TestAReadReplicaJoinsByItselfAndServesEveryCall(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("etcd has no read replicas")
	}
	voter := newMember(t, "m0", harness.Subject())
	voter.Flags = append(voter.Flags, "--self-heal", "--max-learners=2", "--bcrypt-cost=4")
	startAll(t, []*harness.Member{voter})
	replica := newMember(t, "r0", harness.Subject())
	replica.Flags = append(replica.Flags, "--read-replica", "--max-learners=2", initialCluster([]*harness.Member{voter}))
	replica.Start(t)

	mustServeAsReplica(t, replica, voter)
	for _, asked := range []*harness.Member{voter, replica} {
		o := harness.Run(patience, "", nil, harness.Etcdctl(asked.Endpoint(), "member", "promote", idOf(t, voter, "r0"))...)
		if o.Status == 0 || !strings.Contains(o.Stderr, "cannot promote a member that runs with --read-replica") {
			t.Errorf("the promotion at %s: status %d\n%s", asked.Name, o.Status, o.Stderr)
		}
	}
	response, err := http.Post("http://"+voter.Endpoint()+"/v3/inspect/report", "application/json", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if report, _ := io.ReadAll(response.Body); strings.Count(string(report), `"is_read_replica":true`) != 1 {
		t.Errorf("the report is %s", report)
	}

	etcdctl(t, replica, "user", "add", "root:secret")
	etcdctl(t, replica, "user", "grant-role", "root", "root")
	etcdctl(t, replica, "auth", "enable")
	if got := etcdctl(t, replica, "--user=root:secret", "get", "key", "--print-value-only"); got != "at the voter\n" {
		t.Errorf("root reads %q", got)
	}
	if o := harness.Run(patience, "", nil, harness.Etcdctl(replica.Endpoint(), "get", "key")...); o.Status == 0 {
		t.Errorf("a client without a user reads %q", o.Stdout)
	}
}

func TestAReadReplicaThatAnOperatorAddsServesBesideEtcd(t *testing.T) {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd has no read replicas")
	}
	voter := found(t, harness.Reference())[0]
	replica := newMember(t, "r0", harness.Subject())
	replica.Flags = append(replica.Flags,
		"--read-replica", initialCluster([]*harness.Member{voter, replica}), "--initial-cluster-state=existing")
	if err := replica.Launch(t).AwaitLog("etcdctl member add --learner", patience); err != nil {
		t.Fatal(err)
	}
	change(t, voter, "member", "add", "r0", "--learner", "--peer-urls="+peerURL(replica))
	replica.AwaitReady(t)

	mustServeAsReplica(t, replica, voter)
}

// mustServeAsReplica uses each service through the replica alone, which must stay a learner.
func mustServeAsReplica(t *testing.T, replica, voter *harness.Member) {
	t.Helper()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	client, atVoter := replica.Client(t), voter.Client(t)

	events := client.Watch(clientv3.WithRequireLeader(ctx), "key", clientv3.WithRev(1))
	must(client.Put(ctx, "key", "at the replica"))
	if response := <-events; len(response.Events) != 1 {
		t.Fatalf("the watch reports %v, %v", response.Events, response.Err())
	}
	for _, value := range []string{"1", "2", "3", "at the voter"} {
		must(atVoter.Put(ctx, "key", value))
		got, err := client.Get(ctx, "key")
		if err != nil || string(got.Kvs[0].Value) != value {
			t.Fatalf("after the put of %q, the replica reads %v, %v", value, got, err)
		}
	}

	session, err := concurrency.NewSession(client)
	must(session, err)
	defer session.Close()
	must(client.KeepAliveOnce(ctx, session.Lease()))
	must(client.TimeToLive(ctx, session.Lease()))
	must(nil, concurrency.NewMutex(session, "mutex").Lock(ctx))

	// The gateway reaches the member's own Lock and Election services.
	withLease := `{"name": "bmFtZQ==", "lease": "` + strconv.FormatInt(int64(session.Lease()), 10) + `"}`
	for _, path := range []string{"/v3/lock/lock", "/v3/election/campaign"} {
		response, err := http.Post("http://"+replica.Endpoint()+path, "application/json", strings.NewReader(withLease))
		must(response, err)
		response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s: %s", path, response.Status)
		}
	}
	for path, want := range map[string]string{"/readyz": "ok\n", "/health": `{"health":"true","reason":""}`} {
		if got := harness.Page(t, replica.Endpoint(), path); got != want {
			t.Errorf("%s: %q", path, got)
		}
	}

	status, err := client.Status(ctx, replica.Endpoint())
	if err != nil || !status.IsLearner {
		t.Errorf("the replica's status is %v, %v", status, err)
	}
}
