package cluster

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	health "google.golang.org/grpc/health/grpc_health_v1"

	"kvorum.dev/interop/harness"
)

const (
	tenElectionTimeouts = 10 * time.Second
	// longer than the ten election timeouts, and over before the test ends
	hang = `1*sleep("15s")`
)

// foundWithFailpoints starts three members, of which the first leads. It
// returns a function that sets a failpoint of the member with that index.
func foundWithFailpoints(t *testing.T, index int) ([]*harness.Member, func(name, terms string)) {
	t.Helper()
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd sends no client away")
	}
	var members []*harness.Member
	for i := range 3 {
		members = append(members, newMember(t, fmt.Sprintf("m%d", i), harness.Subject()))
	}
	address := fmt.Sprintf("127.0.0.1:%d", harness.ReservePort(t))
	members[index].Env = append(os.Environ(), "GOFAIL_HTTP="+address, "KVORUM_JAVA_OPTS=-Dkvorum.failpoints=true")
	startAll(t, members)
	lead(t, members, members[0])
	return members, func(name, terms string) {
		t.Helper()
		request, err := http.NewRequest(http.MethodPut, "http://"+address+"/"+name, strings.NewReader(terms))
		if err != nil {
			t.Fatal(err)
		}
		answer, err := http.DefaultClient.Do(request)
		if err != nil || answer.StatusCode != http.StatusNoContent {
			t.Fatalf("setting %s: %v, %v", name, answer, err)
		}
		answer.Body.Close()
	}
}

func metricOf(t *testing.T, m *harness.Member, series string) float64 {
	t.Helper()
	_, rest, _ := strings.Cut(harness.Page(t, m.Endpoint(), "/metrics"), "\n"+series+" ")
	line, _, _ := strings.Cut(rest, "\n")
	value, err := strconv.ParseFloat(line, 64)
	if err != nil {
		t.Fatalf("%s of %s: %v", series, m.Name, err)
	}
	return value
}

// watchHealth returns a function that expects the member's next status, from Watch and from Check.
func watchHealth(t *testing.T, m *harness.Member) func(health.HealthCheckResponse_ServingStatus) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	t.Cleanup(cancel)
	service := health.NewHealthClient(m.Dial(t))
	stream, err := service.Watch(ctx, &health.HealthCheckRequest{})
	if err != nil {
		t.Fatal(err)
	}
	expect := func(want health.HealthCheckResponse_ServingStatus) {
		t.Helper()
		if got, err := stream.Recv(); got.GetStatus() != want {
			t.Fatalf("Watch: %v, %v, but not %v", got, err, want)
		}
		if got, err := service.Check(ctx, &health.HealthCheckRequest{}); got.GetStatus() != want {
			t.Fatalf("Check: %v, %v, but not %v", got, err, want)
		}
	}
	expect(health.HealthCheckResponse_SERVING)
	return expect
}

// follow reads a watch up to a revision. Each revision must come once, in order.
func follow(ctx context.Context, watch clientv3.WatchChan, first, last int64) error {
	for next := first; next <= last; {
		select {
		case response, isOpen := <-watch:
			if !isOpen || response.Err() != nil {
				return fmt.Errorf("the watch has ended before revision %d: %v", next, response.Err())
			}
			for _, event := range response.Events {
				if event.Kv.ModRevision != next {
					return fmt.Errorf("revision %d instead of %d", event.Kv.ModRevision, next)
				}
				next++
			}
		case <-ctx.Done():
			return fmt.Errorf("revision %d has not come in time", next)
		}
	}
	return nil
}

// putAcrossElections returns the revision of the first put that succeeds.
func putAcrossElections(t *testing.T, client *clientv3.Client, key string) (revision int64) {
	t.Helper()
	harness.Await(t, "a put", func() error {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		response, err := client.Put(ctx, key, "v")
		if err == nil {
			revision = response.Header.Revision
		}
		return err
	})
	return revision
}

func TestWatchesLeaveAMemberThatCannotServe(t *testing.T) {
	for _, c := range []struct {
		name                    string
		index                   int
		failpoint, terms, cause string
	}{
		{"the WAL of a follower hangs", 1, "walBeforeSync", hang, "wal_stalled"},
		{"the WAL of the leader hangs", 0, "walBeforeSync", hang, "wal_stalled"},
		{"the apply loop hangs", 1, "beforeApplyOneEntryNormal", hang, "apply_stalled"},
		{"a follower is cut off", 1, "raftDropHeartbeat", "return", "no_leader"},
	} {
		t.Run(c.name, func(t *testing.T) {
			members, setFailpoint := foundWithFailpoints(t, c.index)
			victim, writer := members[c.index], members[2].Client(t)
			expectHealth := watchHealth(t, victim)
			first := put(t, writer, "other") + 1
			// Round robin alone would bring a third of these watches back to the victim.
			const onVictim = 12
			var watches []clientv3.WatchChan
			for metricOf(t, victim, "etcd_debugging_mvcc_watch_stream_total") < onVictim {
				client := clientOfAll(t, members)
				watch := client.Watch(t.Context(), "key", clientv3.WithRev(first), clientv3.WithCreatedNotify())
				<-watch
				watches = append(watches, watch)
			}
			put(t, writer, "key")

			setFailpoint(c.failpoint, c.terms)
			begun := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), tenElectionTimeouts)
			defer cancel()
			var last int64
			for range 5 {
				last = putAcrossElections(t, writer, "key")
			}

			for _, watch := range watches {
				if err := follow(ctx, watch, first, last); err != nil {
					t.Fatal(err)
				}
			}
			t.Logf("all %d watches were up to date after %v", len(watches), time.Since(begun))
			expectHealth(health.HealthCheckResponse_NOT_SERVING)
			mustLog(t, victim, "the member cannot serve clients", c.cause)
			setFailpoint(c.failpoint, "off")
			expectHealth(health.HealthCheckResponse_SERVING)
			if n := metricOf(t, victim, `kvorum_streams_sent_away_total{cause="`+c.cause+`"}`); n != onVictim {
				t.Errorf("%v streams were sent away", n)
			}
			end := putAcrossElections(t, writer, "key")
			for _, watch := range watches {
				if err := follow(t.Context(), watch, last+1, end); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

func TestWatchesFromNowLeaveAMemberThatLags(t *testing.T) {
	members, setFailpoint := foundWithFailpoints(t, 1)
	victim, writer := members[1], members[2].Client(t)
	first := put(t, victim.Client(t), "other") + 1
	var watches []clientv3.WatchChan
	for metricOf(t, victim, "etcd_debugging_mvcc_watch_stream_total") < 3 {
		watch := clientOfAll(t, members).Watch(t.Context(), "key", clientv3.WithCreatedNotify())
		<-watch
		watches = append(watches, watch)
	}

	setFailpoint("beforeApplyOneEntryNormal", `sleep("500ms")`)
	var last int64
	for range 200 { // the victim needs 100 s for them
		last = putAcrossElections(t, writer, "key")
	}

	ctx, cancel := context.WithTimeout(t.Context(), 3*tenElectionTimeouts)
	defer cancel()
	for _, watch := range watches {
		if err := follow(ctx, watch, first, last); err != nil {
			t.Fatal(err)
		}
	}
	if n := metricOf(t, victim, `kvorum_streams_sent_away_total{cause="lagging"}`); n != 3 {
		t.Errorf("%v streams were sent away", n)
	}
	setFailpoint("beforeApplyOneEntryNormal", "off")
}

func TestAClientWithOneEndpointKeepsItsWatchesAndLocksThroughAnOutage(t *testing.T) {
	for _, name := range []string{"the WAL hangs", "the quorum is lost"} {
		t.Run(name, func(t *testing.T) {
			members, setFailpoint := foundWithFailpoints(t, 1)
			own, losesQuorum := members[1], name == "the quorum is lost"
			client, writer := own.Client(t), members[0].Client(t)
			expectHealth := watchHealth(t, own)
			ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
			defer cancel()
			ttl := 5 // seconds; the lease needs renewals during the hang
			if losesQuorum {
				ttl = 60
			}
			session, err := concurrency.NewSession(client, concurrency.WithTTL(ttl))
			if err != nil {
				t.Fatal(err)
			}
			holder, waiter := concurrency.NewMutex(sessionOf(t, writer), "lock"), concurrency.NewMutex(session, "lock")
			if err := holder.Lock(ctx); err != nil {
				t.Fatal(err)
			}
			locked := make(chan error, 1)
			go func() { locked <- waiter.Lock(ctx) }()
			awaitPage(t, own, "/metrics", "\netcd_debugging_mvcc_watcher_total 1\n")
			quiet := client.Watch(ctx, "quiet")
			raw, err := pb.NewWatchClient(own.Dial(t)).Watch(ctx)
			if err != nil {
				t.Fatal(err)
			}
			create := &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("quiet")}}
			if err := raw.Send(&pb.WatchRequest{RequestUnion: create}); err != nil {
				t.Fatal(err)
			}
			if created, err := raw.Recv(); !created.GetCreated() {
				t.Fatal(created, err)
			}
			// Neither the quiet watch nor that of the lock could resume from the last revision that it has heard of.
			put(t, client, "other")
			if _, err := client.Compact(ctx, put(t, client, "compacted")); err != nil {
				t.Fatal(err)
			}

			signalOthers := func(signal syscall.Signal) {
				members[0].Process().Signal(signal)
				members[2].Process().Signal(signal)
			}
			if losesQuorum {
				signalOthers(syscall.SIGSTOP)
			} else {
				setFailpoint("walBeforeSync", hang)
				put(t, writer, "hangs")
			}

			expectHealth(health.HealthCheckResponse_NOT_SERVING)
			if got, err := client.Get(ctx, "other", clientv3.WithSerializable()); err != nil || got.Count != 1 {
				t.Errorf("a serializable read: %v, %v", got, err)
			}
			if created := <-client.Watch(ctx, "new", clientv3.WithCreatedNotify()); !created.Created {
				t.Errorf("a new watch: %v", created.Err())
			}
			awaitPage(t, own, "/metrics", "\netcd_debugging_mvcc_watcher_total 4\n")
			if metricOf(t, own, `kvorum_member_not_serving{cause="no_leader"}`)+
				metricOf(t, own, `kvorum_member_not_serving{cause="wal_stalled"}`) != 1 {
				t.Error("the client has not come back during the outage")
			}

			signalOthers(syscall.SIGCONT)
			expectHealth(health.HealthCheckResponse_SERVING)
			revision := putAcrossElections(t, writer, "quiet")
			if got := <-quiet; len(got.Events) == 0 || got.Events[0].Kv.ModRevision > revision {
				t.Errorf("the first response of the quiet watch: %v, %v", got, got.Err())
			}
			if got, err := raw.Recv(); len(got.GetEvents()) == 0 {
				t.Errorf("the next response of a plain gRPC stream: %v, %v", got, err)
			}
			if err := holder.Unlock(ctx); err != nil {
				t.Fatal(err)
			}
			if err := <-locked; err != nil {
				t.Errorf("the waiting lock: %v", err)
			}
			select {
			case <-session.Done():
				t.Error("the session has ended")
			default:
			}
		})
	}
}

func TestAWatchWithAPasswordOutlastsALossOfTheQuorum(t *testing.T) {
	members, _ := foundWithFailpoints(t, 1)
	own, admin := members[1], members[0].Client(t)
	if _, err := admin.UserAdd(t.Context(), "root", "secret"); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.UserGrantRole(t.Context(), "root", "root"); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.AuthEnable(t.Context()); err != nil {
		t.Fatal(err)
	}
	client, err := clientv3.New(
		clientv3.Config{Endpoints: []string{own.Endpoint()}, Username: "root", Password: "secret", Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	watch := client.Watch(t.Context(), "key", clientv3.WithCreatedNotify())
	<-watch

	members[0].Process().Signal(syscall.SIGSTOP)
	members[2].Process().Signal(syscall.SIGSTOP)
	// The client logs in again before it resumes its watch.
	awaitPage(t, own, "/metrics", `grpc_code="Unavailable",grpc_method="Authenticate",grpc_service="etcdserverpb.Auth",`+
		`grpc_type="unary"} 1`)
	members[0].Process().Signal(syscall.SIGCONT)
	members[2].Process().Signal(syscall.SIGCONT)

	revision := putAcrossElections(t, client, "key")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := follow(ctx, watch, 2, revision); err != nil {
		t.Error(err)
	}
}

func sessionOf(t *testing.T, client *clientv3.Client) *concurrency.Session {
	t.Helper()
	session, err := concurrency.NewSession(client)
	if err != nil {
		t.Fatal(err)
	}
	return session
}
