package sites

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"kvorum.dev/interop/harness"
)

const (
	valueBytes = 10_000
	valueCount = 10_000
	txnValues  = 100
	timeOfDay  = "15:04:05.000"
)

// The figures depend on the machine, so they are printed and not judged.
func TestMeasureASwitchoverAndARecovery(t *testing.T) {
	c := start(t, 3, allowed)
	client := c.client()
	for first := 0; first < valueCount; first += txnValues {
		var puts []clientv3.Op
		for i := range txnValues {
			value := make([]byte, valueBytes)
			rand.Read(value)
			puts = append(puts, clientv3.OpPut(fmt.Sprint("data/", first+i), string(value)))
		}
		harness.Await(t, "a write", func() error {
			ctx, cancel := context.WithTimeout(t.Context(), commandLimit)
			defer cancel()
			_, err := client.Txn(ctx).Then(puts...).Commit()
			return err
		})
	}
	c.awaitBackup("loaded", "1")

	writer := startWriter(t, client, 5*time.Second)
	writer.awaitPuts(100)
	quiet := time.Duration(writer.longestPause.Swap(0))
	began := time.Now()
	c.carryOut("switchover")
	took := time.Since(began)
	writer.awaitPuts(10)
	writer.stop()
	c.awaitRoles(c.b, c.a)
	t.Logf("FIGURE switchover: longest pause %d ms (target 1000; before it %d), %d failed puts, done after %.1f s",
		time.Duration(writer.longestPause.Load()).Milliseconds(), quiet.Milliseconds(), writer.failures.Load(),
		took.Seconds())

	kill(c.b...)
	c.awaitPlan("recover")
	writer = startWriter(t, client, time.Second) // a put that waits at the old cluster hides the new one
	began = time.Now()
	c.carryOut("recover")
	took = time.Since(began)
	writer.awaitPuts(1)
	writer.stop()
	t.Logf("FIGURE recover: first write after %.1f s (target 10 s), done after %.1f s",
		writer.first.Sub(began).Seconds(), took.Seconds())

	c.awaitRoles(c.a, nil)
	data, err := client.Get(t.Context(), "data/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil || data.Count != valueCount {
		t.Errorf("the data is not complete: %v, %v", data, err)
	}
}

// client is a Go client with all endpoints and the default options.
func (c *cluster) client() *clientv3.Client {
	config, err := c.files.ClientConfig()
	harness.Must(c.t, err)
	client, err := clientv3.New(clientv3.Config{Endpoints: urls(c.all), TLS: config, Logger: zap.NewNop()})
	harness.Must(c.t, err)
	c.t.Cleanup(func() { client.Close() })
	return client
}

// writer sends one put at a time, at most 100 in a second. A pause is the time between two acknowledgements.
type writer struct {
	t                            *testing.T
	puts, failures, longestPause atomic.Int64
	first                        time.Time // of the first acknowledgement; read it after stop
	stop                         func()
}

func startWriter(t *testing.T, client *clientv3.Client, timeout time.Duration) *writer {
	running, cancel := context.WithCancel(t.Context())
	var done sync.WaitGroup
	w := &writer{t: t, stop: func() { cancel(); done.Wait() }}
	done.Go(func() {
		var last time.Time
		for pace := time.Tick(10 * time.Millisecond); running.Err() == nil; <-pace {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			_, err := client.Put(ctx, "steady", "1")
			cancel()
			now := time.Now()
			if err != nil {
				w.failures.Add(1)
				t.Logf("%s: a put has failed: %v", now.UTC().Format(timeOfDay), err)
				continue
			} else if last.IsZero() {
				w.first, last = now, now
			}
			pause := now.Sub(last)
			if pause > 500*time.Millisecond {
				t.Logf("%s: a pause of %d ms has ended", now.UTC().Format(timeOfDay), pause.Milliseconds())
			}
			w.longestPause.Store(max(w.longestPause.Load(), int64(pause)))
			last = now
			w.puts.Add(1)
		}
	})
	t.Cleanup(w.stop)
	return w
}

func (w *writer) awaitPuts(more int64) {
	want := w.puts.Load() + more
	harness.Await(w.t, "the steady writer", func() error {
		if got := w.puts.Load(); got < want {
			return fmt.Errorf("%d of %d puts", got, want)
		}
		return nil
	})
}
