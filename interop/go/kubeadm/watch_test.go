package kubeadm

import (
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"sync"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

// change is an object's name with a resource version.
type change struct {
	name     string
	revision int64
}

func changeOf(m metadata) change {
	revision, _ := strconv.ParseInt(m.ResourceVersion, 10, 64)
	return change{m.Name, revision}
}

// watch is one request to an API server, which must last until the test ends.
type watch struct {
	node *node

	mutex  sync.Mutex
	events map[change]string // the type of each
	broken error
}

func (n *node) startWatch(path string) *watch {
	from := kube.Get[struct{ Metadata metadata }](n.api, path).Metadata
	stream, err := n.api.Open(n.t.Context(), "GET", path+"?watch=true&timeoutSeconds=3600&resourceVersion="+from.ResourceVersion, nil)
	must(n.t, err)
	w := &watch{node: n, events: map[change]string{}}
	go func() {
		defer stream.Close()
		err := w.read(json.NewDecoder(stream), changeOf(from))
		w.mutex.Lock()
		defer w.mutex.Unlock()
		w.broken = err
	}()
	return w
}

func (w *watch) read(stream *json.Decoder, last change) error {
	for {
		var event struct {
			Type   string
			Object struct {
				Metadata metadata
				Message  string // of an error
			}
		}
		if err := stream.Decode(&event); err != nil {
			return err
		}
		next := changeOf(event.Object.Metadata)
		if event.Type == "ERROR" || next.revision <= last.revision {
			return fmt.Errorf("%+v follows %v", event, last)
		}
		w.mutex.Lock()
		w.events[next], last = event.Type, next
		w.mutex.Unlock()
	}
}

// await waits for an event of each change, and returns the type of the last one.
func (w *watch) await(changes ...change) (eventType string) {
	harness.Await(w.node.t, "the watch through "+w.node.name, func() error {
		w.mutex.Lock()
		defer w.mutex.Unlock()
		if w.broken != nil {
			w.node.t.Fatalf("the watch through %s has ended: %v", w.node.name, w.broken)
		}
		for _, c := range changes {
			if eventType = w.events[c]; eventType == "" {
				return fmt.Errorf("there is no event for %v", c)
			}
		}
		return nil
	})
	return eventType
}

// verifyWatchCaches requires that the API server has listed each resource only once.
func (n *node) verifyWatchCaches() {
	page, err := n.api.Open(n.t.Context(), "GET", "/metrics", nil)
	must(n.t, err)
	defer page.Close()
	metrics, err := io.ReadAll(page)
	must(n.t, err)
	caches := regexp.MustCompile(`(?m)^apiserver_watch_cache_initializations_total(\S+) (\S+)$`).FindAllSubmatch(metrics, -1)
	if len(caches) < 30 {
		n.t.Fatalf("the API server of %s reports only %d watch caches", n.name, len(caches))
	}
	for _, cache := range caches {
		want := "1"
		if string(cache[1]) == `{group="",resource="serviceaccounts"}` {
			want = "2" // the API server creates two caches of this resource
		}
		if string(cache[2]) != want {
			n.t.Errorf("the API server of %s has filled the watch cache %s %s times", n.name, cache[1], cache[2])
		}
	}
	if line := regexp.MustCompile(`.*(watch chan error|reinitializing).*`).FindString(n.api.Process.Output()); line != "" {
		n.t.Errorf("the API server of %s has logged: %s", n.name, line)
	}
}
