package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// requester returns a function that makes one request of this kind, for a random key.
func (c cluster) requester(kind string, keys int, value string) (func() error, error) {
	client, err := c.client()
	if err != nil {
		return nil, err
	}
	put := func(ctx context.Context, key string) (int64, error) {
		response, err := client.Put(ctx, key, value)
		if err != nil {
			return 0, err
		}
		return response.Header.Revision, nil
	}
	var request func(ctx context.Context, key string) error
	switch kind {
	case "put":
		request = func(ctx context.Context, key string) error {
			_, err := put(ctx, key)
			return err
		}
	case "txn":
		request = func(ctx context.Context, key string) error {
			always := clientv3.Compare(clientv3.ModRevision(key), ">", -1)
			_, err := client.Txn(ctx).If(always).Then(clientv3.OpPut(key, value)).Else(clientv3.OpGet(key)).Commit()
			return err
		}
	case "get":
		err = c.fill(keys, value)
		request = func(ctx context.Context, key string) error {
			_, err := client.Get(ctx, key)
			return err
		}
	case "event":
		revisions := follow(client, func(_ int64, response clientv3.WatchResponse) int64 { return response.Header.Revision })
		request = func(ctx context.Context, key string) error {
			revision, err := put(ctx, key)
			if err != nil {
				return err
			}
			return revisions.await(ctx, revision)
		}
	case "progress":
		answers := follow(client, func(count int64, _ clientv3.WatchResponse) int64 { return count + 1 })
		request = func(ctx context.Context, _ string) error {
			before, _ := answers.read()
			if err := client.RequestProgress(ctx); err != nil {
				return err
			}
			return answers.await(ctx, before+1)
		}
	default:
		err = fmt.Errorf("unknown request %q", kind)
	}
	return func() error {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		return request(ctx, key(rand.IntN(keys)))
	}, err
}

// position is a number that the responses of a watcher raise.
type position struct {
	mu      sync.Mutex
	value   int64
	changed chan struct{}
}

// follow watches all keys. It returns when the watcher has been created.
func follow(client *clientv3.Client, next func(int64, clientv3.WatchResponse) int64) *position {
	responses := client.Watch(context.Background(), keyPrefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	<-responses
	p := &position{changed: make(chan struct{})}
	go func() {
		for response := range responses {
			p.mu.Lock()
			p.value = next(p.value, response)
			close(p.changed)
			p.changed = make(chan struct{})
			p.mu.Unlock()
		}
	}()
	return p
}

func (p *position) read() (int64, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value, p.changed
}

func (p *position) await(ctx context.Context, wanted int64) error {
	for value, changed := p.read(); value < wanted; value, changed = p.read() {
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
