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

// watch must get every change from one API server without a new list.
type watch struct {
	node *node
	path string
	last change

	mutex   sync.Mutex
	events  map[change]string // the type of each
	resumed int
	broken  error
}

// An API server ends a watch that does not keep up with a burst, such as its member sends after a restart. Like
// Kubernetes' own clients, the watch then resumes at its last revision.
func (n *node) startWatch(path string) *watch {
	from := kube.Get[struct{ Metadata metadata }](n.api, path).Metadata
	w := &watch{node: n, path: path, last: changeOf(from), events: map[change]string{}}
	go func() {
		for err := io.EOF; err == io.EOF; {
			err = w.follow()
			w.mutex.Lock()
			if err == io.EOF {
				w.resumed++
			} else {
				w.broken = err
			}
			w.mutex.Unlock()
		}
	}()
	return w
}

func (w *watch) follow() error {
	url := fmt.Sprint(w.path, "?watch=true&timeoutSeconds=3600&resourceVersion=", w.last.revision)
	body, err := w.node.api.Open(w.node.t.Context(), "GET", url, nil)
	if err != nil {
		return err
	}
	defer body.Close()
	stream := json.NewDecoder(body)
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
		if event.Type == "ERROR" || next.revision <= w.last.revision {
			return fmt.Errorf("%+v follows %v", event, w.last)
		}
		w.mutex.Lock()
		w.events[next], w.last = event.Type, next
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

// verifyResumptions requires that the watch has ended only when its API server found it too slow.
func (w *watch) verifyResumptions() {
	tooSlow := 0
	line := regexp.MustCompile(`(?m)^apiserver_terminated_watchers_total\S*"configmaps"\S* (\d+)$`)
	if match := line.FindSubmatch(w.node.apiMetrics()); match != nil {
		tooSlow, _ = strconv.Atoi(string(match[1]))
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.node.t.Logf("the watch through %s has resumed %d times", w.node.name, w.resumed)
	if w.resumed > tooSlow {
		w.node.t.Errorf("the API server of %s has found only %d watches too slow", w.node.name, tooSlow)
	}
}

func (n *node) apiMetrics() []byte {
	page, err := n.api.Open(n.t.Context(), "GET", "/metrics", nil)
	harness.Must(n.t, err)
	defer page.Close()
	metrics, err := io.ReadAll(page)
	harness.Must(n.t, err)
	return metrics
}

// verifyWatchCaches requires that the API server has listed each resource only once.
func (n *node) verifyWatchCaches() {
	metrics := n.apiMetrics()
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
