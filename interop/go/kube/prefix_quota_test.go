package kube

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const (
	shop     = "/api/v1/namespaces/shop"
	carts    = "/apis/example.com/v1/namespaces/shop/carts"
	podCount = 50
)

// The limit covers all keys, and is lowered far below the usage. Updates then take all that they may.
func TestKubernetesDeletesANamespaceUnderAFullQuota(t *testing.T) {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd has no quotas by prefix")
	}
	for name, limits := range map[string]string{"live": "bytes: 1k, keys: 1", "history": "bytes: 1k, history: true"} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "quotas.yaml")
			setQuotas(t, file, "")
			m := harness.NewMember(t, "ours", harness.Subject())
			m.Flags = []string{"--quota-file=" + file}
			m.Start(t)
			api := Start(t, Options{
				Etcd:  []string{"http://" + m.Endpoint()},
				Flags: []string{"--disable-admission-plugins=ServiceAccount", "--etcd-compaction-interval=5s"},
			})
			fillShop(t, api)
			setQuotas(t, file, `{prefix: "", `+limits+"}")
			harness.Await(t, "the quota", func() error {
				if !strings.Contains(harness.Page(t, m.Endpoint(), "/metrics"), "kvorum_quota_limit_bytes{") {
					return errors.New("it is not loaded")
				}
				return nil
			})
			growUntilRefused(t, api)

			api.Delete(shop)
			// Its Lease object does not exist yet.
			Launch(t, "kube-controller-manager", "--kubeconfig="+api.Kubeconfig, "--secure-port=0", "--controllers=namespace")
			for i := range podCount {
				stopPod(t, api, fmt.Sprint(shop, "/pods/p", i))
			}
			awaitDeletion(t, api, carts+"/cart")
			api.Patch(carts+"/cart", Object{"metadata": Object{"finalizers": nil}})
			harness.Await(t, "the end of the namespace", func() error {
				var status *StatusError
				if err := api.Call("GET", shop, nil, nil); !errors.As(err, &status) || status.Code != http.StatusNotFound {
					return fmt.Errorf("it is still there: %v", err)
				}
				return nil
			})

			revision := compactRevision(t, m)
			harness.Await(t, "the API server's compaction", func() error {
				if compactRevision(t, m) == revision {
					return fmt.Errorf("the history still begins at revision %v", revision)
				}
				return nil
			})
		})
	}
}

func setQuotas(t *testing.T, file, quotas string) {
	if err := os.WriteFile(file, []byte("quotas: ["+quotas+"]"), 0o644); err != nil {
		t.Fatal(err)
	}
}

func fillShop(t *testing.T, api *APIServer) {
	api.Create("/api/v1/namespaces", Object{"metadata": Object{"name": "shop"}})
	api.Create(shop+"/configmaps", Object{"metadata": Object{"name": "busy"}, "data": Object{"text": ""}})
	for i := range podCount {
		api.Create(shop+"/pods", Object{
			"metadata": Object{"name": fmt.Sprint("p", i)},
			"spec":     Object{"nodeName": "node", "containers": []Object{{"name": "c", "image": "image"}}},
		})
	}
	api.Create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", Object{
		"metadata": Object{"name": "carts.example.com"},
		"spec": Object{
			"group": "example.com", "scope": "Namespaced", "names": Object{"plural": "carts", "kind": "Cart"},
			"versions": []Object{{"name": "v1", "served": true, "storage": true, "schema": Object{"openAPIV3Schema": Object{"type": "object"}}}},
		},
	})
	harness.Await(t, "the custom resource", func() error {
		return api.Call("POST", carts, Object{
			"apiVersion": "example.com/v1", "kind": "Cart", "metadata": Object{"name": "cart", "finalizers": []string{"example.com/paid"}},
		}, nil)
	})
}

func growUntilRefused(t *testing.T, api *APIServer) {
	size, begun := 0, time.Now()
	for step := 4096; step > 0; {
		err := api.Call("PATCH", shop+"/configmaps/busy", Object{"data": Object{"text": strings.Repeat("x", size+step)}}, nil)
		switch {
		case err == nil && time.Since(begun) < 2*time.Minute:
			size += step
		case err != nil && strings.Contains(err.Error(), "quota exceeded"):
			step /= 2
		default:
			t.Fatalf("an update to %d bytes ended with %v", size+step, err)
		}
	}
}

func awaitDeletion(t *testing.T, api *APIServer, path string) {
	harness.Await(t, "the deletion of "+path, func() error {
		if Get[struct{ Metadata Object }](api, path).Metadata["deletionTimestamp"] == nil {
			return errors.New("it has not begun")
		}
		return nil
	})
}

// stopPod does what a kubelet does: it reports the end of the containers, and then removes the pod.
func stopPod(t *testing.T, api *APIServer, path string) {
	awaitDeletion(t, api, path)
	api.Patch(path+"/status", Object{"status": Object{"phase": "Succeeded", "message": strings.Repeat("x", 300)}})
	var status *StatusError
	// The namespace's controller also removes a pod that has ended.
	if err := api.Call("DELETE", path+"?gracePeriodSeconds=0", nil, nil); err != nil && (!errors.As(err, &status) || status.Code != http.StatusNotFound) {
		t.Fatal(err)
	}
}
