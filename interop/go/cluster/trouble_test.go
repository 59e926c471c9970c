package cluster

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// awaitPage waits until a page of a member has a text.
func awaitPage(t *testing.T, m *harness.Member, path, text string) {
	t.Helper()
	harness.Await(t, fmt.Sprintf("%q at %s of %s", text, path, m.Name), func() error {
		if page := harness.Page(t, m.Endpoint(), path); !strings.Contains(page, text) {
			return fmt.Errorf("it says %.500s", page)
		}
		return nil
	})
}

func mustLog(t *testing.T, m *harness.Member, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if err := m.Process().AwaitLog(text, patience); err != nil {
			t.Fatalf("%s: %v", m.Name, err)
		}
	}
}

// lead has a member lead.
func lead(t *testing.T, members []*harness.Member, leader *harness.Member) {
	t.Helper()
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.Endpoint())
	}
	harness.Await(t, leader.Name+" to lead", func() error { // an election may undo the move
		etcdctl(t, leader, "--endpoints="+strings.Join(endpoints, ","), "move-leader", idOf(t, leader, leader.Name))
		if !strings.Contains(harness.Page(t, leader.Endpoint(), "/metrics"), "\netcd_server_is_leader 1\n") {
			return errors.New("its metrics say that it does not")
		}
		return nil
	})
}

func TestAMemberWithoutALeaderIsAliveAndNotHealthy(t *testing.T) {
	members := found(t, harness.Reference(), harness.Subject(), harness.Reference(), harness.Subject())
	members[2].Kill()
	members[3].Kill()
	for _, m := range members[:2] {
		awaitPage(t, m, "/metrics", "\netcd_server_has_leader 0\n")
		awaitPage(t, m, "/health", `{"health":"false","reason":"RAFT NO LEADER"}`)
		for path, want := range map[string]int{
			"/health":                           http.StatusServiceUnavailable,
			"/health?serializable=true":         http.StatusOK,
			"/livez":                            http.StatusOK,
			"/readyz?exclude=linearizable_read": http.StatusOK,
		} {
			answer, err := http.Get("http://" + m.Endpoint() + path)
			if err != nil {
				t.Fatal(err)
			}
			answer.Body.Close()
			if answer.StatusCode != want {
				t.Errorf("%s of %s: status %d, not %d", path, m.Name, answer.StatusCode, want)
			}
		}
		if status := etcdctl(t, m, "endpoint", "status"); !strings.Contains(status, "etcdserver: no leader") {
			t.Errorf("the status of %s: %s", m.Name, status)
		}
	}
	awaitPage(t, members[1], "/readyz", "[-]linearizable_read failed")
}

func TestAFollowerWithoutRoomForTheDatabaseCatchesUpOnceThereIs(t *testing.T) {
	harness.LongTier(t)
	disk := harness.NewSmallDisk(t, "90m") // a segment of the log, and less than 30 MB
	var members []*harness.Member
	for i := range 3 {
		m := newMember(t, fmt.Sprintf("m%d", i), harness.Subject())
		// the log and the metrics of the leader are checked
		m.Flags = append(m.Flags, "--snapshot-count=20", "--snapshot-catchup-entries=5", harness.SteadyLeader)
		members = append(members, m)
	}
	leader, follower := members[0], members[2]
	follower.Dir = filepath.Join(string(disk), "data")
	startAll(t, members)
	lead(t, members, leader)
	to, from := idOf(t, leader, follower.Name), idOf(t, leader, leader.Name)
	follower.Terminate(t)
	client := leader.Client(t)
	for range 200 {
		if _, err := client.Put(t.Context(), "key", strings.Repeat("v", 200_000)); err != nil {
			t.Fatal(err)
		}
	}

	follower.Launch(t)
	mustLog(t, follower, "failed to save incoming database snapshot", "No space left on device")
	mustLog(t, leader, "sending merged snapshot", "failed to send database snapshot")
	awaitPage(t, leader, "/metrics", `etcd_network_snapshot_send_failures{To="`+to+`"}`)
	mustAgree(t, members[:2])

	disk.Resize(t, "1000m")
	follower.AwaitReady(t)
	mustAgree(t, members)
	awaitPage(t, leader, "/metrics", `etcd_network_snapshot_send_success{To="`+to+`"}`)
	awaitPage(t, leader, "/metrics", `etcd_network_snapshot_send_inflights_total{To="`+to+`"} 0`)
	awaitPage(t, leader, "/metrics", `etcd_network_active_peers{Local="`+from+`",Remote="`+to+`"} 1`)
	awaitPage(t, follower, "/metrics", `etcd_network_snapshot_receive_failures{From="`+from+`"}`)
	awaitPage(t, follower, "/metrics", `etcd_network_snapshot_receive_inflights_total{From="`+from+`"} 0`)
}

func TestANewClusterIsForcedOnWhatIsLeftOfThree(t *testing.T) {
	members := found(t, harness.Subject(), harness.Reference(), harness.Reference())
	left := members[0]
	mustLog(t, left, "starting initial election tick advance")
	etcdctl(t, left, "put", "key", "value")
	for _, m := range members {
		m.Kill()
	}
	left.Flags = append(left.Flags, "--force-new-cluster")
	left.Start(t)
	etcdctl(t, left, "put", "other", "value")
	if got := etcdctl(t, left, "get", "key"); got != "key\nvalue\n" {
		t.Errorf("it holds %q", got)
	}
	if list := etcdctl(t, left, "member", "list"); strings.Count(list, "\n") != 1 {
		t.Errorf("its members:\n%s", list)
	}
}
