package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
)

const (
	crowdPrefix = "~crowd/"
	// Each watch ends with the event of this key.
	lastKey = crowdPrefix + "last"
	// An idle watch has one of these ranges. They begin after the stored keys, and end with the last key.
	idlePrefix, idleRanges = crowdPrefix + "idle/", 1000
	// How long a patient client waits for an answer, for a new watch, or for the last event.
	waitLimit = 20 * time.Second
	// How long impatient clients repeat their requests.
	impatientPeriod = 8 * time.Second
)

// crowd is the load of a pressure scenario. Pressure.java describes the exported fields, and Crowd.java the commands.
type crowd struct {
	Connections, Keys, ValueBytes, Requests, PatienceMillis, Watches int
	Endpoint, Request, Patience, History                             string
	WatchOptions                                                     []string
	SlowClients, SlowBytesPerSecond                                  int
	SlowUse                                                          string

	value             []byte
	storedRevision    int64
	clients           []*clientv3.Client
	requests, watches tally
	watching          sync.WaitGroup
	stopWatching      context.CancelFunc
	// For each watch that has got the last event, the number of events before it.
	eventCounts chan int64
}

// A process has one crowd, and gets its next command only after the reply to the last.
var theCrowd crowd

// tally counts outcomes.
type tally struct {
	sync.Mutex
	served, abandoned, failed int
	slowest                   time.Duration
	firstError                string
}

func (t *tally) add(err error, isAbandoned bool) {
	t.Lock()
	defer t.Unlock()
	switch {
	case err == nil:
		t.served++
	case isAbandoned:
		t.abandoned++
	default:
		if t.failed++; t.failed == 1 {
			t.firstError = describe(err)
		}
	}
}

// addRequest counts a request that has just ended.
func (t *tally) addRequest(start time.Time, err error, isAbandoned bool) {
	t.add(err, isAbandoned)
	t.Lock()
	defer t.Unlock()
	if err == nil {
		t.slowest = max(t.slowest, time.Since(start))
	}
}

func (t *tally) String() string {
	return fmt.Sprint(t.served, t.abandoned, t.failed, t.slowest.Milliseconds(), " ", t.firstError)
}

// crowdVerb runs a step of the crowd. The command's own client has all endpoints, and is no part of the load.
func crowdVerb(step func(*crowd, command) (string, error)) func(command) error {
	return func(c command) error {
		text, err := step(&theCrowd, c)
		if err == nil {
			c.reply("ok", text)
		}
		return err
	}
}

func crowdKey(number int) string {
	return fmt.Sprintf("%s%07d", crowdPrefix, number)
}

func (w *crowd) store(c command) (string, error) {
	if err := json.Unmarshal([]byte(c.key), w); err != nil {
		return "", err
	}
	w.value = bytes.Repeat([]byte("x"), w.ValueBytes)
	var puts []clientv3.Op
	for i := range w.Keys {
		puts = append(puts, w.put(crowdKey(i)))
	}
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	for batch := range slices.Chunk(puts, max(1, min(128, 1_000_000/w.ValueBytes))) {
		response, err := c.client.Txn(ctx).Then(batch...).Commit()
		if err != nil {
			return "", err
		}
		w.storedRevision = response.Header.Revision
	}
	return "", nil
}

func (w *crowd) connect() (clients []*clientv3.Client, err error) {
	for i := range w.Connections {
		client, err := connectOver(link{host: i}, w.Endpoint)
		if err != nil {
			return nil, err
		}
		clients = append(clients, client)
	}
	return clients, nil
}

func (w *crowd) openWatches(command) (_ string, err error) {
	if w.clients, err = w.connect(); err != nil {
		return "", err
	}
	ctx, cancel := context.WithCancel(context.Background())
	w.stopWatching = cancel
	defer time.AfterFunc(waitLimit, cancel).Stop()
	w.eventCounts = make(chan int64, w.Watches)
	var opening sync.WaitGroup
	opening.Add(w.Watches)
	for i := range w.Watches {
		w.watching.Go(func() {
			responses := w.openWatch(ctx, i)
			opening.Done()
			if count, err := w.countEvents(responses); err != nil {
				w.watches.add(err, false)
			} else {
				w.eventCounts <- count
			}
		})
	}
	opening.Wait()
	return "", nil
}

func (w *crowd) openWatch(ctx context.Context, number int) clientv3.WatchChan {
	key, options := crowdPrefix, []clientv3.OpOption{clientv3.WithPrefix()}
	switch w.History {
	case "none":
		key, options = fmt.Sprint(idlePrefix, number%idleRanges), []clientv3.OpOption{clientv3.WithRange(lastKey + "\x00")}
	case "old":
		options = append(options, clientv3.WithRev(1))
	}
	for _, option := range w.WatchOptions {
		switch option {
		case "own-stream": // the client keeps one stream for each set of metadata
			ctx = metadata.AppendToOutgoingContext(ctx, "stream", fmt.Sprint(number))
		case "prev-kv":
			options = append(options, clientv3.WithPrevKV())
		case "fragment":
			options = append(options, clientv3.WithFragment())
		case "from-revision":
			options = append(options, clientv3.WithRev(w.storedRevision+1))
		}
	}
	return w.clients[number%len(w.clients)].Watch(ctx, key, options...)
}

func (w *crowd) countEvents(responses clientv3.WatchChan) (count int64, _ error) {
	wantsPrevKV := slices.Contains(w.WatchOptions, "prev-kv")
	for response := range responses {
		if err := response.Err(); err != nil {
			return 0, err
		}
		for _, event := range response.Events {
			if string(event.Kv.Key) == lastKey {
				return count, nil
			}
			if wantsPrevKV && event.Kv.Version != 1 && event.PrevKv == nil {
				return 0, errors.New("an event lacks its prev_kv")
			}
			count++
		}
	}
	return 0, errors.New("the channel was closed before the last event")
}

func (w *crowd) press(command) (string, error) {
	if w.SlowClients > 0 {
		err := w.pressBesideSlowClients()
		return w.requests.String(), err
	}
	err := w.wave()
	for start := time.Now(); err == nil && w.Patience != "patient" && time.Since(start) < impatientPeriod; {
		err = w.wave()
	}
	return w.requests.String(), err
}

// wave sends all requests at once, and returns when each has its outcome.
func (w *crowd) wave() (err error) {
	clients, limit := w.clients, waitLimit
	patience := time.Duration(w.PatienceMillis) * time.Millisecond
	switch w.Patience {
	case "deadline":
		limit = patience
	case "close":
		if clients, err = w.connect(); err != nil {
			return err
		}
	}
	giveUpTime := time.Now().Add(patience)
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	var sending sync.WaitGroup
	if w.Patience != "patient" {
		sending.Go(func() {
			time.Sleep(time.Until(giveUpTime))
			for i := 0; w.Patience == "close" && i < len(clients); i++ {
				clients[i].ActiveConnection().Close()
			}
			if w.Patience != "deadline" {
				cancel()
			}
		})
	}
	for i := range w.Requests {
		op := w.operation(i)
		sending.Go(func() {
			start := time.Now()
			_, err := clients[i%len(clients)].Do(ctx, op)
			w.requests.addRequest(start, err, w.Patience != "patient" && !time.Now().Before(giveUpTime))
		})
	}
	sending.Wait()
	return nil
}

func (w *crowd) operation(number int) clientv3.Op {
	key, all := crowdKey(number%w.Keys), clientv3.WithPrefix()
	first, end := crowdKey(number*w.Keys/w.Requests), clientv3.WithRange(crowdKey((number+1)*w.Keys/w.Requests))
	switch w.Request {
	case "put":
		return w.put(key)
	case "get":
		return clientv3.OpGet(key)
	case "txn":
		exists := clientv3.Compare(clientv3.Version(key), ">", 0)
		return clientv3.OpTxn([]clientv3.Cmp{exists}, []clientv3.Op{clientv3.OpGet(key), w.put(key)}, nil)
	case "list":
		return clientv3.OpGet(crowdPrefix, all)
	case "sorted-list":
		return clientv3.OpGet(crowdPrefix, all, clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortDescend))
	case "read-only-txn":
		return clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpGet(crowdPrefix, all)}, nil)
	case "delete":
		return clientv3.OpDelete(first, end)
	case "prev-kv-delete":
		return clientv3.OpDelete(first, end, clientv3.WithPrevKV())
	}
	panic("unknown request " + w.Request)
}

// put shares one value between all requests. OpPut would copy it.
func (w *crowd) put(key string) clientv3.Op {
	op := clientv3.OpPut(key, "")
	op.WithValueBytes(w.value)
	return op
}

func (w *crowd) endWatches(c command) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	context.AfterFunc(ctx, w.stopWatching)
	expected, err := w.writeLastEvent(ctx, c.client)
	for ; err != nil && ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		expected, err = w.writeLastEvent(ctx, c.client)
	}
	w.watching.Wait()
	close(w.eventCounts)
	for count := range w.eventCounts {
		if err == nil && count != expected {
			w.watches.add(fmt.Errorf("%d events instead of %d", count, expected), false)
		} else {
			w.watches.add(err, false)
		}
	}
	return w.watches.String(), nil
}

// writeLastEvent returns how many events a watch must get before it. The versions of the keys tell that, because a
// failed write may have taken effect. A crowd either puts or deletes.
func (w *crowd) writeLastEvent(ctx context.Context, client *clientv3.Client) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if _, err := client.Put(ctx, lastKey, ""); err != nil || w.History == "none" {
		return 0, err
	}
	last, err := client.Get(ctx, lastKey)
	if err != nil {
		return 0, err
	}
	before := clientv3.WithRev(last.Kvs[0].CreateRevision - 1)
	keys, err := client.Get(ctx, crowdPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly(), before)
	if err != nil {
		return 0, err
	}
	events := int64(w.Keys - len(keys.Kvs))
	for _, kv := range keys.Kvs {
		events += kv.Version - 1
	}
	if w.History == "old" {
		events += int64(w.Keys)
	}
	return events, nil
}
