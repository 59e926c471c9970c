package kubeadm

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"kvorum.dev/interop/harness"
)

const configMaps = "/api/v1/namespaces/default/configmaps"

func TestThreeMembersMoveToKvorumAndLoseTheirLeaderUnderAPIServers(t *testing.T) {
	isolated(t, func() []string { return []string{"KVORUM_KUBEADM_ETCD=" + buildEtcd(t)} }, func() {
		nodes := startEtcd(t)
		var watches []*watch
		for _, n := range nodes {
			n.startAPIServer()
			watches = append(watches, n.startWatch(configMaps))
		}
		load := startLoad(t, nodes)
		load.awaitWrites("on "+nodes[0].manifest().Image, nodes...)

		for _, n := range nodes {
			harness.Succeeded(t, n.shell("", manual(t, "sed -i")))
			n.restartMember()
			n.awaitStartupProbe()
			harness.Await(t, "the health of the cluster", func() error {
				if o := n.shell("", manual(t, "endpoint health")); o.Status != 0 || !strings.Contains(o.Stdout, " 3.7.5 ") {
					return errors.New(o.Stdout + o.Stderr)
				}
				return nil
			})
			load.awaitWrites(n.name+" has moved", nodes...)
		}

		// A process ends, and then a machine falls silent.
		for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
			lost := leader(t, nodes)
			lost.member.Signal(signal)
			others := slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n == lost })
			load.awaitWrites(fmt.Sprintf("the leader %s is lost (%v)", lost.name, signal), others...)
			lost.kill()
			lost.writeManifest(manual(t, "imageTag")) // as `kubeadm upgrade` does
			if image := lost.manifest().Image; image != kvorumImage() {
				t.Fatalf("kubeadm has written the image %s", image)
			}
			lost.restartMember()
			lost.awaitStartupProbe()
			load.awaitWrites(lost.name+" is back", nodes...)
		}

		acknowledged := load.stop()
		for i, n := range nodes {
			n.verifyStored(acknowledged)
			n.verifyWatchCaches() // first, because it says why a watch has ended
			watches[i].await(acknowledged...)
			watches[i].verifyResumptions()
		}
	})
}

// buildEtcd builds the version that kubeadm 1.34 deploys.
func buildEtcd(t *testing.T) string {
	etcd := filepath.Join(t.TempDir(), "etcd")
	harness.Succeeded(t, harness.Run(20*time.Minute, "", nil, "go", "build", "-C", "etcd", "-buildvcs=false", "-o", etcd, "go.etcd.io/etcd/server/v3"))
	return etcd
}

func startEtcd(t *testing.T) []*node {
	nodes := newNodes(t, 3)
	var peers []string
	for _, n := range nodes {
		peers = append(peers, n.name+"=https://"+n.ip+":2380")
	}
	for _, n := range nodes {
		n.writeManifest(fmt.Sprintf("etcd: {local: {extraArgs: [{name: initial-cluster, value: %q}]}}", strings.Join(peers, ",")))
		n.restartMember()
	}
	for _, n := range nodes {
		n.awaitStartupProbe()
	}
	return nodes
}

func leader(t *testing.T, nodes []*node) (found *node) {
	harness.Await(t, "a leader", func() error {
		for _, n := range nodes {
			status, err := n.connect().Status(t.Context(), n.endpoint())
			if err == nil && status.Leader == status.Header.MemberId {
				found = n
				return nil
			}
		}
		return errors.New("no member leads")
	})
	return found
}

// verifyStored reads the member itself, because the API server answers from its cache.
func (n *node) verifyStored(changes []change) {
	const prefix = "/registry/configmaps/default/"
	response, err := n.connect().Get(n.t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	harness.Must(n.t, err)
	stored := map[string]int64{}
	for _, kv := range response.Kvs {
		stored[string(kv.Key)] = kv.ModRevision
	}
	for _, c := range changes {
		if revision := stored[prefix+c.name]; revision < c.revision {
			n.t.Fatalf("%s has lost %v, and has revision %d of it", n.name, c, revision)
		}
	}
}

// load creates objects of 5 KB through each API server, and updates each object once.
type load struct {
	t       *testing.T
	began   time.Time
	cancel  func()
	writers sync.WaitGroup

	mutex        sync.Mutex
	acknowledged []change
	counts       map[*node]int
	failures     int
}

func startLoad(t *testing.T, nodes []*node) *load {
	ctx, cancel := context.WithCancel(t.Context())
	l := &load{t: t, began: time.Now(), cancel: cancel, counts: map[*node]int{}}
	for _, n := range nodes {
		l.writers.Go(func() {
			for i, ticks := 0, time.Tick(200*time.Millisecond); ctx.Err() == nil; i++ {
				name := fmt.Sprint(n.name, "-", i)
				if l.write(n, "POST", configMaps, object{"metadata": object{"name": name}, "data": object{"a": strings.Repeat("a", 5000)}}) {
					l.write(n, "PATCH", configMaps+"/"+name, object{"data": object{"b": "b"}})
				}
				<-ticks
			}
		})
	}
	return l
}

func (l *load) write(n *node, method, path string, body object) bool {
	var answer struct{ Metadata metadata }
	err := n.api.Call(method, path, body, &answer)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if err != nil {
		l.failures++
		return false
	}
	l.acknowledged = append(l.acknowledged, changeOf(answer.Metadata))
	l.counts[n]++
	return true
}

// awaitWrites waits until each of these nodes has acknowledged more writes.
func (l *load) awaitWrites(step string, nodes ...*node) {
	wanted := map[*node]int{}
	harness.Await(l.t, "writes after: "+step, func() error {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		for _, n := range nodes {
			if wanted[n] == 0 {
				wanted[n] = l.counts[n] + 20
			}
		}
		for _, n := range nodes {
			if l.counts[n] < wanted[n] {
				return fmt.Errorf("%s has acknowledged %d of %d", n.name, l.counts[n], wanted[n])
			}
		}
		l.t.Logf("%3.0f s, %d writes, %d failed: %s", time.Since(l.began).Seconds(), len(l.acknowledged), l.failures, step)
		return nil
	})
}

func (l *load) stop() []change {
	l.cancel()
	l.writers.Wait()
	return l.acknowledged
}
