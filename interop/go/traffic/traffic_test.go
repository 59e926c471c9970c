package traffic

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const (
	deployments = "/apis/apps/v1/namespaces/default/deployments"
	replicas    = 10
)

// containerCounts are those of the pods of each deployment.
var containerCounts = map[string]int{"small": 1, "medium": 2, "large": 4}

// The control plane is real, and so is etcd. The pods of three deployments live once. Then the cluster is idle until
// the recording has lasted RECORD_SECONDS. The API server checks its watch caches after 300 to 450 seconds.
func TestTheBenchmarkKnowsEveryRequestOfTheAPIServer(t *testing.T) {
	harness.LongTier(t)
	recorder := startRecorder(t, harness.StartReference(t).Dial(t))
	api := kube.Start(t, kube.Options{Etcd: []string{recorder.url}, Flags: []string{"--etcd-compaction-interval=20s"}})
	for _, program := range []string{"kube-controller-manager", "kube-scheduler"} {
		kube.Launch(t, program, "--kubeconfig="+api.Kubeconfig, "--secure-port=0")
	}
	harness.Await(t, "the controllers", func() error {
		return api.Call("GET", "/api/v1/namespaces/default/serviceaccounts/default", nil, nil)
	})
	names := []string{"node-1", "node-2", "node-3", "node-4", "node-5"}
	nodes := startNodes(t, api, names)
	end := time.After(time.Duration(harness.Count(t, "RECORD_SECONDS", 80, 80)) * time.Second)

	recorder.beginPhase("pods start")
	for name, containers := range containerCounts {
		api.Create(deployments, deployment(name, containers, replicas))
	}
	awaitAllPods(t, "started", nodes.started.Load)
	recorder.beginPhase("lists")
	listInPages(api, pods)
	listInPages(api, events)
	recorder.beginPhase("pods stop")
	for name := range containerCounts {
		api.Patch(deployments+"/"+name, object{"spec": object{"replicas": 0}})
	}
	awaitAllPods(t, "stopped", nodes.stopped.Load)
	recorder.beginPhase("rest")
	for _, name := range names {
		nodes.reportStatus(name)
	}
	<-end

	t.Log(recorder.report())
	readme, err := os.ReadFile(filepath.Join(harness.Root(), "bench", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	forms := recorder.forms()
	for form, count := range forms {
		if !strings.Contains(string(readme), "\n| `"+form+"` |") {
			t.Errorf("the table in bench/README.md lacks `%s`, which was sent %d times", form, count)
		}
	}
	if forms["Compact"] == 0 {
		t.Error("the recording has no compaction")
	}
}

func awaitAllPods(t *testing.T, what string, count func() int64) {
	harness.Await(t, "all pods to be "+what, func() error {
		if done, all := count(), int64(replicas*len(containerCounts)); done < all {
			return fmt.Errorf("%d of %d", done, all)
		}
		return nil
	})
}

func listInPages(api *kube.APIServer, path string) {
	type page struct{ Metadata struct{ Continue string } }
	for next := ""; ; {
		if next = kube.Get[page](api, path+"?limit=10&continue="+url.QueryEscape(next)).Metadata.Continue; next == "" {
			return
		}
	}
}
