package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const retryPause = 100 * time.Millisecond

// crowd connects clients at the same time, each with its own connection. A
// client is served when the server has created its watcher.
func crowd(c cluster, clients int) (string, error) {
	openers := make([]opener, clients)
	for i := range openers {
		openers[i] = func(ctx context.Context) (func() error, error) { return c.watch(ctx, fmt.Sprint("/crowd/", i)) }
	}
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	began := time.Now()
	losses, err := serveAll(ctx, openers)
	losses.mu.Lock()
	defer losses.mu.Unlock()
	return fmt.Sprintf("%d\t%.3f\t%s", losses.failed, time.Since(began).Seconds()*1000, losses.firstError), err
}

// opener opens a stream that ends with the context. awaitEnd blocks until the stream has ended.
type opener func(context.Context) (awaitEnd func() error, err error)

// serveAll opens all streams, and returns when each has been open. A stream
// that fails before that time is recorded as lost and is opened again.
func serveAll(ctx context.Context, openers []opener) (losses *phase, err error) {
	losses = &phase{}
	streams, cancel := context.WithCancel(ctx)
	defer cancel()
	var unserved sync.WaitGroup
	unserved.Add(len(openers))
	for _, open := range openers {
		go func() {
			served := sync.OnceFunc(unserved.Done)
			defer served()
			for ; ; time.Sleep(retryPause) {
				awaitEnd, err := open(streams)
				if err == nil {
					served()
					err = awaitEnd()
				}
				if streams.Err() != nil {
					return
				}
				losses.record(0, err)
			}
		}()
	}
	unserved.Wait()
	return losses, ctx.Err()
}

// watch creates a watcher on a new connection. It uses the gRPC stub, because
// the client's own Watch would replace a lost stream without reporting the loss.
func (c cluster) watch(ctx context.Context, key string) (awaitEnd func() error, err error) {
	client, err := c.client()
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			client.Close()
		}
	}()
	stream, err := pb.NewWatchClient(client.ActiveConnection()).Watch(ctx)
	if err != nil {
		return nil, err
	}
	create := &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte(key)}}
	_ = stream.Send(&pb.WatchRequest{RequestUnion: create}) // Recv returns the reason of a failure
	response, err := stream.Recv()
	if err != nil {
		return nil, err
	}
	if !response.Created || response.Canceled {
		return nil, errors.New("the watcher was not created: " + response.CancelReason)
	}
	return func() error {
		defer client.Close()
		for {
			if _, err := stream.Recv(); err != nil {
				return err
			}
		}
	}, nil
}
