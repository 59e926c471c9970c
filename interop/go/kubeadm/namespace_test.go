package kubeadm

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const namespaces = "/api/v1/namespaces"

// resources have keys of all shapes: services and custom resources have one more element.
var resources = []string{
	"/api/v1/namespaces/%s/configmaps", "/api/v1/namespaces/%s/secrets", "/api/v1/namespaces/%s/services",
	"/api/v1/namespaces/%s/serviceaccounts", "/api/v1/namespaces/%s/persistentvolumeclaims", "/api/v1/namespaces/%s/pods",
	"/apis/apps/v1/namespaces/%s/deployments", "/apis/apps/v1/namespaces/%s/replicasets", "/apis/example.com/v1/namespaces/%s/carts",
}

func TestADeletedNamespaceComesBackFromTheBackup(t *testing.T) {
	isolated(t, func() []string { return nil }, func() {
		n, store := newNodes(t, 1)[0], "file://"+t.TempDir()
		const key = "/etc/kubernetes/pki/etcd/backup.key"
		harness.Succeeded(t, n.shell("", "umask 077; head -c 32 /dev/urandom | base64 >"+key))
		n.writeManifest(manual(t, "imageTag") + fmt.Sprintf(
			"    extraArgs: [{name: backup-url, value: %q}, {name: backup-key-file, value: %s}]", store, key))
		n.restartMember()
		n.awaitStartupProbe()
		n.startAPIServer()
		n.define("carts", "Cart", "Namespaced")
		n.define("shop", "Branch", "Cluster") // its keys end like those of the namespace
		controllers := n.startControllers()
		for _, namespace := range []string{"shop", "shop2"} {
			n.fill(namespace)
		}
		before := n.contents("shop")
		watch := n.startWatch("/api/v1/configmaps")

		n.api.Delete(namespaces + "/shop")
		n.api.Create("/apis/example.com/v1/shop", object{"apiVersion": "example.com/v1", "kind": "Branch", "metadata": object{"name": "meanwhile"}})
		n.api.Patch(namespaces+"/shop2", object{"metadata": object{"labels": object{"changed": "meanwhile"}}})
		n.api.Patch(namespaces+"/shop2/configmaps/shop", object{"data": object{"changed": "meanwhile"}})
		n.api.Delete(namespaces + "/shop2/secrets/shop")
		harness.Await(t, "the end of the namespace", func() error {
			var status *kube.StatusError
			if err := n.api.Call("GET", namespaces+"/shop", nil, nil); !errors.As(err, &status) || status.Code != http.StatusNotFound {
				return fmt.Errorf("the answer is %v", err)
			}
			return nil
		})
		n.api.Create(namespaces+"/shop2/configmaps", object{"metadata": object{"name": "later"}})
		neighbour := n.contents("shop2")
		n.compact()

		names := strings.Replace(manual(t, "namespace=shop"), "s3://backups/production", store, 1)
		var lines []string
		harness.Await(t, "the deletion in the backup", func() error {
			o := n.shell("", names+manual(t, "etcdctl history"))
			if lines = strings.Split(strings.TrimSpace(o.Stdout), "\n"); !strings.HasSuffix(o.Stdout, " DELETE\n") {
				return errors.New(o.Stdout + o.Stderr)
			}
			return nil
		})
		controllers.Signal(syscall.SIGTERM)
		controllers.AwaitExit(patience)
		revisions := fmt.Sprintf("first=%s last=%s", strings.Fields(lines[0])[0], strings.Fields(lines[len(lines)-1])[0])
		t.Log(strings.Join(lines, "\n"), "\n", harness.Succeeded(t, n.shell("y\n", names+revisions+manual(t, "etcdctl revert"))))

		n.verifyContents("shop", before)
		n.verifyContents("shop2", neighbour)
		harness.Must(t, n.api.Call("GET", "/apis/example.com/v1/shop/meanwhile", nil, nil))
		if event := watch.await(changeOf(kube.Get[struct{ Metadata metadata }](n.api, namespaces+"/shop/configmaps/shop").Metadata)); event != "ADDED" {
			t.Errorf("the watch has seen the object as %s", event)
		}
		service := kube.Get[struct{ Spec struct{ ClusterIP string } }](n.api, namespaces+"/shop/services/shop")
		harness.Await(t, "the reservation of the cluster IP", func() error {
			return n.api.Call("GET", "/apis/networking.k8s.io/v1/ipaddresses/"+service.Spec.ClusterIP, nil, nil)
		})

		// The controllers go on with the objects, and delete none.
		n.startControllers()
		n.api.Patch("/apis/apps/v1/namespaces/shop/deployments/shop", object{"spec": object{"replicas": 3}})
		n.awaitPods("shop", 3)
		after := n.contents("shop")
		for path := range before {
			if after[path] == nil {
				t.Errorf("%s is gone again", path)
			}
		}
		if len(after) != len(before)+1 {
			t.Errorf("%d objects have become %d, instead of one more pod", len(before), len(after))
		}
		n.verifyWatchCaches()
	})
}

func (n *node) startControllers() *harness.Process {
	return kube.Launch(n.t, "kube-controller-manager", "--kubeconfig="+n.api.Kubeconfig, "--secure-port=0", "--leader-elect=false",
		"--controllers=namespace,garbagecollector,serviceaccount,deployment,replicaset,pvc-protection")
}

func (n *node) define(plural, kind, scope string) {
	n.api.Create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", object{
		"metadata": object{"name": plural + ".example.com"},
		"spec": object{
			"group": "example.com", "scope": scope, "names": object{"plural": plural, "kind": kind},
			"versions": []object{{"name": "v1", "served": true, "storage": true, "schema": object{"openAPIV3Schema": object{"type": "object"}}}},
		},
	})
	harness.Await(n.t, "the custom resource", func() error { return n.api.Call("GET", "/apis/example.com/v1/"+plural, nil, nil) })
}

// fill creates a namespace whose objects are all named shop.
func (n *node) fill(namespace string) {
	n.api.Create(namespaces, object{"metadata": object{"name": namespace}})
	in, name, labels := "/v1/namespaces/"+namespace, object{"name": "shop"}, object{"app": "shop"}
	n.api.Create("/api"+in+"/configmaps", object{"metadata": name, "data": object{"a": "b"}})
	n.api.Create("/api"+in+"/secrets", object{"metadata": name, "stringData": object{"a": "b"}})
	n.api.Create("/api"+in+"/services", object{"metadata": name, "spec": object{"ports": []object{{"port": 80}}}})
	n.api.Create("/api"+in+"/persistentvolumeclaims", object{"metadata": name, "spec": object{
		"accessModes": []string{"ReadWriteOnce"}, "resources": object{"requests": object{"storage": "1Gi"}},
	}})
	n.api.Create("/apis/example.com"+in+"/carts", object{"apiVersion": "example.com/v1", "kind": "Cart", "metadata": name})
	n.api.Create("/apis/apps"+in+"/deployments", object{"metadata": name, "spec": object{
		"replicas": 2, "selector": object{"matchLabels": labels},
		"template": object{"metadata": object{"labels": labels}, "spec": object{"containers": []object{{"name": "shop", "image": "shop"}}}},
	}})
	n.awaitPods(namespace, 2)
}

func (n *node) awaitPods(namespace string, count int) {
	harness.Await(n.t, "the pods of "+namespace, func() error {
		deployment := kube.Get[struct{ Status struct{ UpdatedReplicas int } }](n.api, "/apis/apps/v1/namespaces/"+namespace+"/deployments/shop")
		if deployment.Status.UpdatedReplicas != count {
			return fmt.Errorf("the status is %+v", deployment.Status)
		}
		return nil
	})
}

// contents has a namespace and its objects by path and UID, without their resource versions.
func (n *node) contents(namespace string) map[string]object {
	found := map[string]object{}
	add := func(path string, o object) {
		m := o["metadata"].(object)
		delete(m, "resourceVersion")
		found[fmt.Sprint(path, "/", m["name"], " ", m["uid"])] = o
	}
	add(namespaces, kube.Get[object](n.api, namespaces+"/"+namespace))
	for _, resource := range resources {
		path := fmt.Sprintf(resource, namespace)
		for _, o := range kube.List[object](n.api, path) {
			add(path, o)
		}
	}
	return found
}

func (n *node) verifyContents(namespace string, want map[string]object) {
	got := n.contents(namespace)
	all := maps.Clone(got)
	maps.Copy(all, want)
	for path := range all {
		if !reflect.DeepEqual(got[path], want[path]) {
			n.t.Errorf("%s is\n%v\ninstead of\n%v", path, got[path], want[path])
		}
	}
}

// compact does at once what Kubernetes does within ten minutes, so that only the backup has the deleted objects.
func (n *node) compact() {
	client := n.connect()
	response, err := client.Get(n.t.Context(), "/")
	harness.Must(n.t, err)
	_, err = client.Compact(n.t.Context(), response.Header.Revision, clientv3.WithCompactPhysical())
	harness.Must(n.t, err)
}
