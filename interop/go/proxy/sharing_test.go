package proxy

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func patiently(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

// renewals is how many keep-alives a page has counted in a metric.
func renewals(page, metric string) (count int) {
	if found := regexp.MustCompile(metric + `.*LeaseKeepAlive.* (\d+)`).FindStringSubmatch(page); found != nil {
		fmt.Sscan(found[1], &count)
	}
	return count
}

// isRenewed allows for the time that the proxy has waited for a member, which it takes off the TTL of a response.
func isRenewed(ttl, granted int64, asked time.Time) bool {
	return ttl <= granted && ttl >= granted-int64(time.Since(asked).Round(time.Second).Seconds())
}

func TestClientsThatKeepOneLeaseAliveShareItsRenewals(t *testing.T) {
	const holders = 50
	m := harness.StartReference(t)
	proxy := m.StartProxy(t, "grpc-proxy")
	client, ctx := proxy.Client(t), patiently(t)
	lease := must(client.Grant(ctx, 600))

	m.Process().Signal(syscall.SIGSTOP) // so that all ask before the first is answered
	frozen := time.Now()
	var streams []pb.Lease_LeaseKeepAliveClient
	for range holders {
		stream := must(pb.NewLeaseClient(client.ActiveConnection()).LeaseKeepAlive(ctx))
		streams = append(streams, must(stream, stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(lease.ID)})))
	}
	harness.Await(t, "all to ask", func() error {
		if asked := renewals(harness.Page(t, proxy.Endpoint, "/proxy/metrics"), "grpc_server_msg_received_total"); asked < holders {
			return fmt.Errorf("%d have", asked)
		}
		return nil
	})
	m.Process().Signal(syscall.SIGCONT)

	for _, stream := range streams {
		if answer := must(stream.Recv()); !isRenewed(answer.TTL, 600, frozen) {
			t.Errorf("renewed: %v", answer)
		}
	}
	if asked := renewals(harness.Page(t, proxy.Endpoint, "/metrics"), "grpc_server_started_total"); asked < 2 || asked >= holders {
		t.Errorf("the member was asked %d times", asked)
	}
	must(client.Revoke(ctx, lease.ID))
	if _, err := client.KeepAliveOnce(ctx, lease.ID); err == nil || !strings.Contains(err.Error(), "lease not found") {
		t.Errorf("a lease that is gone: %v", err)
	}
}

func TestAWriteWaitsForAMemberThatIsBackSoon(t *testing.T) {
	socket := "unix://" + filepath.Join(t.TempDir(), "s")
	m := harness.NewMember(t, "real", harness.Reference(), "--listen-client-urls="+socket)
	client := m.StartProxy(t, "grpc-proxy", "--endpoints="+socket).Client(t)
	written := make(chan error)
	go func() {
		_, err := client.Put(patiently(t), "k", "v")
		written <- err
	}()
	m.Start(t)
	if err := <-written; err != nil {
		t.Error(err)
	}
}

func TestProgressIsToldToEachWatch(t *testing.T) {
	client := harness.StartSubject(t).StartProxy(t, "grpc-proxy").Client(t)
	ctx := patiently(t)
	watches := []clientv3.WatchChan{client.Watch(ctx, "a"), client.Watch(ctx, "b")}
	revision := must(client.Put(ctx, "c", "v")).Header.Revision
	for _, watch := range watches {
		for told := int64(0); told != revision; {
			answer := <-must(watch, client.RequestProgress(ctx))
			if told = answer.Header.GetRevision(); !answer.IsProgressNotify() || told > revision {
				t.Fatalf("at revision %d: %v", revision, answer)
			}
		}
	}
}

func TestAWatchThatLosesItsPermissionShowsTheReason(t *testing.T) {
	proxy := harness.StartSubject(t).StartProxy(t, "grpc-proxy")
	ctx, setup := patiently(t), proxy.Client(t)
	users := []string{"root", "app"}
	for _, name := range users {
		must(setup.UserAdd(ctx, name, name))
		must(setup.RoleAdd(ctx, name))
		must(setup.UserGrantRole(ctx, name, name))
	}
	must(setup.RoleGrantPermission(ctx, "app", "key", "", clientv3.PermissionType(clientv3.PermRead)))
	must(setup.AuthEnable(ctx))
	clients := map[string]*clientv3.Client{}
	for _, name := range users {
		clients[name] = must(clientv3.New(clientv3.Config{Endpoints: setup.Endpoints(), Username: name, Password: name}))
		defer clients[name].Close()
	}
	watch := clients["app"].Watch(ctx, "key", clientv3.WithCreatedNotify())
	if first := <-watch; !first.Created {
		t.Fatalf("no watch: %v", first.Err())
	}

	must(clients["root"].UserRevokeRole(ctx, "app", "app"))

	if last := <-watch; !strings.Contains(fmt.Sprint(last.Err()), "permission denied") {
		t.Errorf("the watch ends with %v", last.Err())
	}
}

func TestCallsAreLoggedWithoutWhatTheyCarry(t *testing.T) {
	proxy := harness.StartSubject(t).StartProxy(t, "grpc-proxy", "--debug", "--experimental-enable-grpc-logging", "--enable-pprof")
	must(proxy.Client(t).UserAdd(patiently(t), "ann", "secret"))
	if err := proxy.AwaitLog(`"grpc.method":"UserAdd"`, patience); err != nil {
		t.Fatal(err)
	}
	if log := proxy.Output(); strings.Contains(log, "secret") || strings.Contains(log, fmt.Sprintf("%x", "secret")) {
		t.Errorf("a password is in the log:\n%s", log)
	}
	if level := harness.Page(t, proxy.Endpoint, "/debug/log-level"); level != "debug\n" {
		t.Errorf("the level is %q", level)
	}
}
