package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"kvorum.dev/interop/latency"
)

const (
	callTimeout = 5 * time.Second
	tick        = 5 * time.Millisecond
	quietKeys   = 10
	sessionTTL  = 5
	// renewedTTL is long, so that the loss of the session's lease is not also counted as failed renewals.
	renewedTTL = 3600
)

// call is a kind of request. It is due at each tick whose number leaves the remainder offset when divided by period.
type call struct {
	name           string
	period, offset int
	send           func(ctx context.Context, client *clientv3.Client, due time.Time) error
}

// quiet is a client with a small, fixed load. It also watches its own keys, and
// keeps a lease alive as a session does. Its only command is:
//
//	measure SECONDS  sends the calls, and answers for all calls so far: NAME=P99_IN_MS of each kind, the number
//	                 of failures, whether the lease was kept, and the first error
type quiet struct {
	clients     []*clientv3.Client
	calls       []call
	began       time.Time
	session     clientv3.LeaseID
	sessionLost atomic.Bool
	written     atomic.Int64 // the highest revision of an acknowledged put
	watched     atomic.Int64 // the revision of the last event
	outcomes    outcomes
}

// prepareQuiet knows these kinds:
//
//	plain        one connection to each member
//	address      connects from 127.0.0.2
//	replay       also starts watches a few revisions back
//	certificate  spreads its calls over 99 connections
//	password     is the user quiet, and also logs in twice a second
func prepareQuiet(t target, kind string) (*quiet, error) {
	ctx, cancel := context.WithTimeout(context.Background(), setupTimeout)
	defer cancel()
	q := &quiet{began: time.Now()}
	var config clientv3.Config
	var err error
	switch kind {
	case "plain":
	case "address":
		config.DialOptions = []grpc.DialOption{fromSecondAddress()}
	case "replay":
		q.calls = []call{{"replay", 20, 2, q.replay}}
	case "certificate":
		q.clients, err = t.connections(ctx, 99)
	case "password":
		// With a password in its configuration, the client would log in for each renewal, because that opens a stream.
		config.Token, err = t.token(ctx)
		q.calls = []call{{"login", 100, 2, logIn("quiet")}}
	default:
		err = errors.New("unknown kind")
	}
	if err == nil && q.clients == nil {
		q.clients = make([]*clientv3.Client, 1)
		q.clients[0], err = t.client(config)
	}
	if err != nil {
		return nil, err
	}
	return q, q.begin(ctx)
}

// token waits until authentication is enabled on the member that it asks.
func (t target) token(ctx context.Context) (string, error) {
	client, err := t.client(clientv3.Config{})
	if err != nil {
		return "", err
	}
	defer client.Close()
	for ; ; time.Sleep(retryPause) {
		if response, err := client.Authenticate(ctx, "quiet", password); err == nil {
			return response.Token, nil
		} else if ctx.Err() != nil {
			return "", err
		}
	}
}

func logIn(user string) func(context.Context, *clientv3.Client, time.Time) error {
	return func(ctx context.Context, client *clientv3.Client, _ time.Time) error {
		_, err := client.Authenticate(ctx, user, password)
		return err
	}
}

// begin writes the keys, grants the leases, and starts the watch and the session.
func (q *quiet) begin(ctx context.Context) error {
	client := q.clients[0]
	for n := range quietKeys {
		response, err := client.Put(ctx, fmt.Sprint(quietPrefix, n), "0")
		if err != nil {
			return err
		}
		q.written.Store(response.Header.Revision)
	}
	q.watched.Store(q.written.Load())
	go q.watch(client.Watch(context.Background(), quietPrefix, clientv3.WithPrefix(), clientv3.WithRev(q.written.Load()+1)))
	renewed, err := client.Grant(ctx, renewedTTL)
	if err != nil {
		return err
	}
	renew := func(ctx context.Context, client *clientv3.Client, _ time.Time) error {
		_, err := client.KeepAliveOnce(ctx, renewed.ID)
		return err
	}
	q.calls = append([]call{
		{"put", 4, 0, q.put},
		{"get", 4, 1, get(quietPrefix + "0")},
		{"list", 4, 2, get(quietPrefix, clientv3.WithPrefix())},
		{"renewal", 4, 3, renew},
	}, q.calls...)
	session, err := client.Grant(ctx, sessionTTL)
	if err != nil {
		return err
	}
	q.session = session.ID
	renewals, err := client.KeepAlive(context.Background(), q.session)
	if err != nil {
		return err
	}
	go func() {
		for range renewals {
		}
		q.sessionLost.Store(true)
	}()
	return nil
}

// put writes the time at which it was due, for the watcher.
func (q *quiet) put(ctx context.Context, client *clientv3.Client, due time.Time) error {
	since := due.Sub(q.began)
	key := fmt.Sprint(quietPrefix, int(since/(4*tick))%quietKeys)
	response, err := client.Put(ctx, key, since.String())
	if err != nil {
		return err
	}
	for seen := q.written.Load(); seen < response.Header.Revision; seen = q.written.Load() {
		q.written.CompareAndSwap(seen, response.Header.Revision)
	}
	return nil
}

func get(key string, options ...clientv3.OpOption) func(context.Context, *clientv3.Client, time.Time) error {
	return func(ctx context.Context, client *clientv3.Client, _ time.Time) error {
		_, err := client.Get(ctx, key, options...)
		return err
	}
}

// replay starts a watch three revisions before its last put, and waits for the first event.
func (q *quiet) replay(ctx context.Context, client *clientv3.Client, _ time.Time) error {
	return firstEvents(ctx, client, quietPrefix, clientv3.WithPrefix(), clientv3.WithRev(q.written.Load()-3))
}

// firstEvents creates a watcher, and cancels it after its first events.
func firstEvents(ctx context.Context, client *clientv3.Client, key string, options ...clientv3.OpOption) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for response := range client.Watch(ctx, key, options...) {
		if response.Err() != nil || len(response.Events) > 0 {
			return response.Err()
		}
	}
	return errors.Join(errWatchEnded, ctx.Err())
}

var errWatchEnded = errors.New("the watch has ended")

func (q *quiet) watch(responses clientv3.WatchChan) {
	var ended error
	for response := range responses {
		ended = response.Err()
		for _, event := range response.Events {
			due, err := time.ParseDuration(string(event.Kv.Value))
			q.outcomes.record("event", time.Since(q.began)-due, err)
			q.watched.Store(event.Kv.ModRevision)
		}
	}
	q.outcomes.record("event", 0, errors.Join(errWatchEnded, ended))
}

func (q *quiet) run(command, argument string) (string, error) {
	seconds, err := strconv.Atoi(argument)
	if command != "measure" || err != nil {
		return "", errUnknownCommand
	}
	q.sendFor(time.Duration(seconds) * time.Second)
	q.awaitEvents()
	isKept := q.hasSession()
	names := []string{}
	for _, c := range q.calls {
		names = append(names, c.name)
	}
	return q.outcomes.format(slices.Insert(names, 4, "event"), isKept), nil
}

// sendFor sends each call when it is due, whether or not earlier calls have been answered.
func (q *quiet) sendFor(duration time.Duration) {
	var running sync.WaitGroup
	start := time.Now()
	for n := range int(duration / tick) {
		due := start.Add(time.Duration(n) * tick)
		latency.SleepUntil(due)
		for _, c := range q.calls {
			if n%c.period == c.offset {
				running.Go(func() {
					ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
					defer cancel()
					err := c.send(ctx, q.clients[n%len(q.clients)], due)
					q.outcomes.record(c.name, time.Since(due), err)
				})
			}
		}
	}
	running.Wait()
}

// awaitEvents waits for the event of the last acknowledged put.
func (q *quiet) awaitEvents() {
	for began := time.Now(); q.watched.Load() < q.written.Load(); time.Sleep(retryPause) {
		if time.Since(began) > callTimeout {
			q.outcomes.record("event", time.Since(began), nil)
			return
		}
	}
}

// hasSession is false if the client has given up the lease, or the cluster has let it expire.
func (q *quiet) hasSession() bool {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	response, err := q.clients[0].TimeToLive(ctx, q.session)
	q.outcomes.record("time to live", 0, err)
	return !q.sessionLost.Load() && (err != nil || response.TTL >= 0)
}

// outcomes has the latencies of all calls, failed or not.
type outcomes struct {
	mu         sync.Mutex
	latencies  map[string][]time.Duration
	failed     int
	firstError string
}

func (o *outcomes) record(name string, took time.Duration, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.latencies == nil {
		o.latencies = map[string][]time.Duration{}
	}
	o.latencies[name] = append(o.latencies[name], took)
	if err == nil && took > callTimeout {
		err = context.DeadlineExceeded
	}
	if err != nil {
		if o.failed++; o.failed == 1 {
			o.firstError = name + ": " + err.Error()
		}
	}
}

func (o *outcomes) format(names []string, isLeaseKept bool) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	var p99s []string
	for _, name := range names {
		slices.Sort(o.latencies[name])
		p99s = append(p99s, fmt.Sprintf("%s=%.3f", name, latency.MillisAt(o.latencies[name], 99)))
	}
	return fmt.Sprintf("%s\t%d\t%t\t%s", strings.Join(p99s, " "), o.failed, isLeaseKept, o.firstError)
}
