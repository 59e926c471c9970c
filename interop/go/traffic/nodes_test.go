package traffic

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kvorum.dev/interop/kube"
)

const (
	pods       = "/api/v1/namespaces/default/pods"
	events     = "/api/v1/namespaces/default/events"
	nodeLeases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
	asKubelet  = "?fieldManager=kubelet"
)

type pod struct {
	Metadata struct{ Name, UID, DeletionTimestamp string }
	Spec     struct {
		NodeName   string
		Containers []struct{ Name, Image string }
	}
}

// nodes makes the API calls of kubelets. Nothing runs on these nodes.
type nodes struct {
	t       *testing.T
	api     *kube.APIServer
	ctx     context.Context
	running sync.WaitGroup

	started, stopped atomic.Int64 // pods
}

// startNodes returns nodes that work until the test ends.
func startNodes(t *testing.T, api *kube.APIServer, names []string) *nodes {
	n := &nodes{t: t, api: api, ctx: t.Context()}
	t.Cleanup(n.running.Wait)
	for _, name := range names {
		api.Create("/api/v1/nodes"+asKubelet, object{"metadata": object{"name": name, "labels": object{"kubernetes.io/hostname": name}}})
		n.reportStatus(name)
		n.running.Go(func() { n.renewLease(name) })
	}
	watch, err := api.Open(n.ctx, "GET", pods+"?watch=true", nil)
	if err != nil {
		t.Fatal(err)
	}
	n.running.Go(func() {
		defer watch.Close()
		n.runPods(json.NewDecoder(watch))
	})
	return n
}

func (n *nodes) call(method, path string, body object, result any) {
	if err := n.api.Call(method, path, body, result); err != nil && n.ctx.Err() == nil {
		n.t.Error(err)
	}
}

func (n *nodes) reportStatus(name string) {
	n.call("PATCH", "/api/v1/nodes/"+name+"/status"+asKubelet, nodeStatus(name), nil)
}

func (n *nodes) renewLease(name string) {
	var node struct{ Metadata struct{ UID string } }
	n.call("GET", "/api/v1/nodes/"+name, nil, &node)
	owner := object{"apiVersion": "v1", "kind": "Node", "name": name, "uid": node.Metadata.UID}
	lease := object{"metadata": object{"name": name, "ownerReferences": []object{owner}}}
	for method, path := "POST", nodeLeases; ; method, path = "PUT", nodeLeases+"/"+name {
		renewed := time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")
		lease["spec"] = object{"holderIdentity": name, "leaseDurationSeconds": 40, "renewTime": renewed}
		n.call(method, path+asKubelet, lease, &lease)
		select {
		case <-time.After(10 * time.Second):
		case <-n.ctx.Done():
			return
		}
	}
}

func (n *nodes) runPods(watch *json.Decoder) {
	isStarted, isStopped := map[string]bool{}, map[string]bool{}
	for {
		var change struct{ Object pod }
		if watch.Decode(&change) != nil {
			return
		}
		switch p, id := change.Object, change.Object.Metadata.UID; {
		case p.Spec.NodeName == "" || isStopped[id]:
		case p.Metadata.DeletionTimestamp != "":
			isStopped[id] = true
			n.stop(p)
		case !isStarted[id]:
			isStarted[id] = true
			n.start(p)
		}
	}
}

func (n *nodes) start(p pod) {
	n.setStatus(p, "Pending", false)
	for _, reason := range []string{"Pulled", "Created", "Started"} {
		n.call("POST", events+asKubelet, event(p, reason), nil)
	}
	n.setStatus(p, "Running", false)
	n.setStatus(p, "Running", true)
	n.started.Add(1)
}

func (n *nodes) stop(p pod) {
	n.call("POST", events+asKubelet, event(p, "Killing"), nil)
	n.setStatus(p, "Succeeded", false)
	n.call("DELETE", pods+"/"+p.Metadata.Name, object{"gracePeriodSeconds": 0}, nil)
	n.stopped.Add(1)
}

// setStatus reads the pod first, as the kubelet's status manager does.
func (n *nodes) setStatus(p pod, phase string, isReady bool) {
	n.call("GET", pods+"/"+p.Metadata.Name, nil, nil)
	n.call("PATCH", pods+"/"+p.Metadata.Name+"/status"+asKubelet, podStatus(p, phase, isReady), nil)
}
