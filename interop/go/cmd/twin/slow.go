package main

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// The time between two requests of the fast client.
const fastInterval = 200 * time.Millisecond

// pressBesideSlowClients times the requests of one fast client. The slow clients leave after the last of these is sent.
// Of their own requests and watches, only the failures are counted.
func (w *crowd) pressBesideSlowClients() error {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	slowCtx, leave := context.WithCancel(ctx)
	defer leave()
	var running sync.WaitGroup
	for i := range w.SlowClients {
		client, err := connectOver(link{host: w.Connections + i, bytesPerSecond: w.SlowBytesPerSecond}, w.Endpoint)
		if err != nil {
			return err
		}
		running.Go(func() {
			if err := w.useSlowly(slowCtx, client, i); slowCtx.Err() == nil {
				w.requests.add(err, false)
			}
			client.ActiveConnection().Close()
		})
	}
	request := w.fastRequest(ctx)
	for i := range w.Requests {
		time.Sleep(fastInterval)
		running.Go(func() {
			start := time.Now()
			w.requests.addRequest(start, request(i), false)
		})
	}
	leave()
	running.Wait()
	return nil
}

// useSlowly returns the first error.
func (w *crowd) useSlowly(ctx context.Context, client *clientv3.Client, number int) (err error) {
	if w.SlowUse == "watch" {
		return follow(ctx, client, new(atomic.Int64))
	}
	for err == nil {
		_, err = client.Do(ctx, w.operation(number))
	}
	return err
}

func (w *crowd) fastRequest(ctx context.Context) func(number int) error {
	client := w.clients[0]
	var seenRevision atomic.Int64
	watchCtx, endWatch := context.WithCancelCause(ctx)
	if w.SlowUse == "watch" {
		go func() { endWatch(follow(ctx, client, &seenRevision, clientv3.WithRev(w.storedRevision+1))) }()
	} else {
		endWatch(nil)
	}
	return func(number int) error {
		response, err := client.Do(ctx, w.operation(number))
		for err == nil && w.SlowUse == "watch" && seenRevision.Load() < response.Put().Header.Revision {
			time.Sleep(5 * time.Millisecond)
			err = context.Cause(watchCtx)
		}
		return err
	}
}

// follow watches the crowd's keys until the watch fails.
func follow(ctx context.Context, client *clientv3.Client, seenRevision *atomic.Int64, more ...clientv3.OpOption) error {
	for response := range client.Watch(ctx, crowdPrefix, append(more, clientv3.WithPrefix())...) {
		if err := response.Err(); err != nil {
			return err
		}
		for _, event := range response.Events {
			seenRevision.Store(event.Kv.ModRevision)
		}
	}
	return errors.New("the channel was closed")
}
