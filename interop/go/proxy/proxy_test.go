package proxy

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

const patience = 60 * time.Second

func etcdctl(t *testing.T, address string, words ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	line := harness.Etcdctl(address, words...)
	out, err := exec.CommandContext(ctx, line[0], line[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("etcdctl %v: %v\n%s", words, err, out)
	}
	return strings.TrimSpace(string(out))
}

func TestClientsAreServedThroughBoth(t *testing.T) {
	for _, service := range []string{"gateway", "grpc-proxy"} {
		t.Run(service, func(t *testing.T) {
			m := harness.StartSubject(t, "--bcrypt-cost=4")
			address := m.StartProxy(t, service).Endpoint
			client, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, DialTimeout: patience})
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			defer cancel()

			watch := client.Watch(ctx, "k", clientv3.WithPrefix(), clientv3.WithCreatedNotify())
			if first := <-watch; !first.Created {
				t.Fatalf("no watch: %v", first)
			}
			lease, err := client.Grant(ctx, 60)
			if err != nil {
				t.Fatal(err)
			}
			asked := time.Now()
			alive, err := client.KeepAlive(ctx, lease.ID)
			if err != nil {
				t.Fatal(err)
			}
			if renewed := <-alive; renewed == nil || !isRenewed(renewed.TTL, 60, asked) {
				t.Fatalf("not renewed: %v", renewed)
			}
			if got := etcdctl(t, address, "put", "k1", "v1", fmt.Sprintf("--lease=%x", lease.ID)); got != "OK" {
				t.Errorf("put: %s", got)
			}
			if event := <-watch; len(event.Events) != 1 || string(event.Events[0].Kv.Value) != "v1" {
				t.Errorf("watched %v", event)
			}
			if _, err := client.Revoke(ctx, lease.ID); err != nil {
				t.Error(err)
			}
			if event := <-watch; len(event.Events) != 1 || event.Events[0].Type != clientv3.EventTypeDelete {
				t.Errorf("watched %v", event)
			}

			etcdctl(t, address, "user", "add", "root:pw")
			etcdctl(t, address, "user", "grant-role", "root", "root")
			etcdctl(t, address, "auth", "enable")
			if got := etcdctl(t, address, "--user=root:pw", "put", "k2", "v2"); got != "OK" {
				t.Errorf("put as root: %s", got)
			}
			if _, err := client.Put(ctx, "k3", "v3"); err == nil || !strings.Contains(err.Error(), "user name is empty") {
				t.Errorf("nobody was let in: %v", err)
			}
			if refused := <-client.Watch(ctx, "secret"); refused.Err() == nil || ctx.Err() != nil {
				t.Errorf("nobody may watch: %v", refused)
			}
			root := must(clientv3.New(clientv3.Config{
				Endpoints: []string{address}, DialTimeout: patience, Username: "root", Password: "pw",
			}))
			defer root.Close()
			watch = root.Watch(ctx, "secret")
			lease = must(root.Grant(ctx, 60))
			must(root.Put(ctx, "secret", "v", clientv3.WithLease(lease.ID)))
			asked = time.Now()
			event, renewed := <-watch, must(root.KeepAliveOnce(ctx, lease.ID))
			if len(event.Events) != 1 || !isRenewed(renewed.TTL, 60, asked) {
				t.Errorf("root has watched %v, and renewed %v", event, renewed)
			}
		})
	}
}
