package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
)

// work is one piece of a noisy client's work. It has no deadline.
type work func(context.Context) error

// noisy is a client whose callers each begin their next piece of work as soon as the last has ended. Its commands are:
//
//	start  starts the callers
//	count  answers with the seconds since the start, the pieces that were done, refused with "too many requests" and
//	       failed otherwise, and the first such error
//
// The callers run until the process ends.
type noisy struct {
	target
	client  *clientv3.Client
	callers []work
	began   time.Time

	mu                    sync.Mutex
	done, refused, failed int
	firstError            string
}

// prepareNoisy knows the kinds that bench/README.md describes.
func prepareNoisy(t target, kind string) (n *noisy, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), setupTimeout)
	defer cancel()
	if kind == "certificate" {
		t.urls = t.urls[:1]
	}
	n = &noisy{target: t}
	if n.client, err = t.client(clientv3.Config{}); err != nil {
		return nil, err
	}
	value := t.value()
	put := func() clientv3.Op { return putAny(value) }
	newest := func() clientv3.Op { return clientv3.OpGet(loadedPrefix, clientv3.WithLastRev()...) }
	switch kind {
	case "puts":
		n.add(4000, do(n.client, put))
	case "large":
		value = strings.Repeat("v", 1_000_000)
		n.add(64, do(n.client, put))
	case "lists":
		n.add(16, n.list)
	case "sorts":
		n.add(64, do(n.client, newest))
	case "value-sorts":
		byValue := clientv3.WithSort(clientv3.SortByValue, clientv3.SortDescend)
		n.add(16, do(n.client, func() clientv3.Op {
			return clientv3.OpGet(loadedPrefix, clientv3.WithPrefix(), byValue, clientv3.WithLimit(10))
		}))
	case "txns":
		n.add(16, do(n.client, func() clientv3.Op { return clientv3.OpTxn(nil, []clientv3.Op{put(), newest()}, nil) }))
	case "compares": // both hold for every key, so that the server cannot stop early
		for _, compare := range []clientv3.Cmp{
			clientv3.Compare(clientv3.ModRevision(loadedPrefix).WithPrefix(), ">", 0),
			clientv3.Compare(clientv3.Value(loadedPrefix).WithPrefix(), "!=", ""),
		} {
			n.add(8, do(n.client, func() clientv3.Op {
				return clientv3.OpTxn([]clientv3.Cmp{compare}, []clientv3.Op{put()}, nil)
			}))
		}
	case "watchers":
		for range 3000 {
			responses := n.client.Watch(context.Background(), noisyPrefix, clientv3.WithPrefix())
			go func() {
				for range responses {
				}
			}()
		}
		n.add(8, do(n.client, put))
	case "certificate":
		n.add(4000, do(n.client, put))
		n.add(4, n.list)
	case "connections":
		var clients []*clientv3.Client
		clients, err = t.connections(ctx, 500)
		for _, client := range clients {
			n.add(8, do(client, put))
		}
	case "logins":
		n.add(64, func(ctx context.Context) error { return logIn("noisy")(ctx, n.client, time.Time{}) })
	case "leases":
		n.add(1000, n.churnLease)
	case "deletions":
		err = errors.Join(n.addDeleter(ctx, noisyPrefix+"a/"), n.addDeleter(ctx, noisyPrefix+"b/"))
	case "history":
		err = n.addReplayers(ctx)
	default:
		err = errors.New("unknown kind")
	}
	return n, err
}

func (n *noisy) add(callers int, w work) {
	for range callers {
		n.callers = append(n.callers, w)
	}
}

func do(client *clientv3.Client, op func() clientv3.Op) work {
	return func(ctx context.Context) error {
		_, err := client.Do(ctx, op())
		return err
	}
}

func putAny(value string, options ...clientv3.OpOption) clientv3.Op {
	return clientv3.OpPut(fmt.Sprint(noisyPrefix, rand.IntN(1000)), value, options...)
}

// list gets all loaded keys, and does not decode them. At its low priority, this process would need longer for that
// than a row lasts.
func (n *noisy) list(ctx context.Context) error {
	request := &pb.RangeRequest{Key: []byte(loadedPrefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(loadedPrefix))}
	_, err := pb.NewKVClient(n.client.ActiveConnection()).Range(ctx, request,
		grpc.MaxCallRecvMsgSize(math.MaxInt32), grpc.ForceCodecV2(discardingCodec{encoding.GetCodecV2("proto")}))
	return err
}

type discardingCodec struct{ encoding.CodecV2 }

func (discardingCodec) Unmarshal(mem.BufferSlice, any) error { return nil }

// churnLease grants a lease and attaches a key. It revokes the lease, or in one of eight cases lets it expire.
func (n *noisy) churnLease(ctx context.Context) error {
	lease, err := n.client.Grant(ctx, 2)
	if err != nil {
		return err
	}
	_, err = n.client.Put(ctx, fmt.Sprint(noisyPrefix, lease.ID), "v", clientv3.WithLease(lease.ID))
	if err == nil && rand.IntN(8) > 0 {
		_, err = n.client.Revoke(ctx, lease.ID)
	}
	return except(err, rpctypes.ErrLeaseNotFound)
}

// addDeleter fills a prefix, and adds a caller that fills the prefix if it is empty and then deletes it.
func (n *noisy) addDeleter(ctx context.Context, prefix string) error {
	fill := func(ctx context.Context) error {
		return n.putAll(ctx, n.client, 30_000, putsPerTxn, func(i int) string { return fmt.Sprint(prefix, i) })
	}
	isFull := true
	n.add(1, func(ctx context.Context) error {
		if !isFull {
			if err := fill(ctx); err != nil {
				return err
			}
		}
		_, err := n.client.Delete(ctx, prefix, clientv3.WithPrefix())
		isFull = err != nil
		return err
	})
	return fill(ctx)
}

// addReplayers writes 5,000 revisions, and adds callers that watch from the first of them. Half of the callers watch
// all these keys. The others watch a key that only the last revision has, so that the server reads the whole history.
func (n *noisy) addReplayers(ctx context.Context) error {
	const last = noisyPrefix + "last"
	first, err := n.client.Put(ctx, noisyPrefix+"first", "v")
	if err != nil {
		return err
	}
	from := clientv3.WithRev(first.Header.Revision)
	n.add(32, func(ctx context.Context) error {
		return firstEvents(ctx, n.client, noisyPrefix, clientv3.WithPrefix(), from)
	})
	n.add(32, func(ctx context.Context) error { return firstEvents(ctx, n.client, last, from) })
	if err = n.putAll(ctx, n.client, 50_000, 10, func(i int) string { return fmt.Sprint(noisyPrefix, i%1000) }); err == nil {
		_, err = n.client.Put(ctx, last, "v")
	}
	return err
}

func (n *noisy) run(command, _ string) (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch command {
	case "start":
		n.began = time.Now()
		for _, w := range n.callers {
			go n.repeat(w)
		}
		return "", nil
	case "count":
		return fmt.Sprintf("%.3f\t%d\t%d\t%d\t%s", time.Since(n.began).Seconds(), n.done, n.refused, n.failed, n.firstError), nil
	default:
		return "", errUnknownCommand
	}
}

func (n *noisy) repeat(w work) {
	for {
		err := w(context.Background())
		n.record(err)
		if err != nil {
			time.Sleep(retryPause)
		}
	}
}

func (n *noisy) record(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case err == nil:
		n.done++
	case strings.Contains(err.Error(), "too many requests"):
		n.refused++
	default:
		if n.failed++; n.failed == 1 {
			n.firstError = err.Error()
		}
	}
}
