package chart

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

// writer puts the keys w/0, w/1, … through the client service. It repeats a put until that is acknowledged.
type writer struct {
	r            *release
	acknowledged atomic.Int64
	stop         func()
}

func (r *release) startWriter() *writer {
	config := r.clientConfig(r.statefulSet().Metadata.Name + "." + serviceDomain)
	ctx, cancel := context.WithCancel(r.t.Context())
	done := make(chan struct{})
	w := &writer{r: r, stop: func() { cancel(); <-done }}
	go func() {
		defer close(done)
		for ticks := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-ticks {
			if client, err := clientv3.New(config); err == nil {
				for ctx.Err() == nil && w.put(client) {
					<-ticks
				}
				client.Close()
			}
		}
	}()
	w.verify()
	return w
}

func (w *writer) put(client *clientv3.Client) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	number := strconv.FormatInt(w.acknowledged.Load(), 10)
	if _, err := client.Put(ctx, "w/"+number, number); err != nil {
		return false
	}
	w.acknowledged.Add(1)
	return true
}

// verify waits for more writes, and then calls verifyStored.
func (w *writer) verify() {
	w.r.t.Helper()
	before := w.acknowledged.Load()
	w.r.awaitTrue("more writes", func() bool { return w.acknowledged.Load() > before+10 })
	w.verifyStored()
}

// verifyStored requires that every pod has all acknowledged writes, and the same cluster ID and hash.
func (w *writer) verifyStored() {
	r, count := w.r, w.acknowledged.Load()
	r.t.Helper()
	var revision int64
	states := map[string]string{}
	for name, p := range r.pods {
		client := r.connect(p.host())
		defer client.Close()
		response, err := client.Get(r.context(), "w/", clientv3.WithPrefix())
		harness.Must(r.t, err)
		stored := map[string]string{}
		for _, kv := range response.Kvs {
			stored[string(kv.Key)] = string(kv.Value)
		}
		for i := range count {
			if number := strconv.FormatInt(i, 10); stored["w/"+number] != number {
				r.t.Fatalf("%s has lost write %d of %d", name, i, count)
			}
		}
		if revision == 0 {
			revision = response.Header.Revision
		}
		hash, err := client.HashKV(r.context(), client.Endpoints()[0], revision)
		harness.Must(r.t, err)
		states[fmt.Sprintf("cluster %x, hash %d", hash.Header.ClusterId, hash.Hash)] = name
	}
	if len(states) != 1 {
		r.t.Fatalf("the members differ at revision %d: %v", revision, states)
	}
	r.step(fmt.Sprintf("%d acknowledged writes are on %d pods", count, len(r.pods)))
}
