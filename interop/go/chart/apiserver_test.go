package chart

import (
	"testing"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const (
	namespace = "42" // a number, unless the chart quotes it
	core      = "/api/v1/namespaces/" + namespace
)

// inGroup is the path of the namespace in an API group.
func inGroup(group string) string { return "/apis/" + group + "/v1/namespaces/" + namespace }

type metadata struct {
	Name, UID, DeletionTimestamp string
	Generation                   int
	Labels, Annotations          map[string]string
}

// apiServer is a kube-apiserver on Kvorum, with the controllers that a StatefulSet needs.
type apiServer struct {
	*kube.APIServer
	t *testing.T
}

// startAPIServer must run in an isolated test. It also has the custom resources.
func startAPIServer(t *testing.T) *apiServer {
	a := startControlPlane(t)
	a.installCRDs()
	return a
}

// startControlPlane makes a namespace that admits only pods that meet the restricted Pod Security Standard.
func startControlPlane(t *testing.T) *apiServer {
	etcd := "http://" + harness.StartSubject(t).Endpoint()
	a := &apiServer{kube.Start(t, kube.Options{Etcd: []string{etcd}, Namespace: namespace}), t}
	a.Create("/api/v1/namespaces", object{"metadata": object{"name": namespace, "labels": object{"pod-security.kubernetes.io/enforce": "restricted"}}})
	a.Create(core+"/serviceaccounts", object{"metadata": object{"name": "default"}})
	kube.Launch(t, "kube-controller-manager", "--kubeconfig="+a.Kubeconfig, "--secure-port=0", "--leader-elect=false",
		"--use-service-account-credentials", "--controllers=statefulset,endpointslice,disruption,pvc-protection,garbagecollector")
	return a
}

func (a *apiServer) evict(pod string) error {
	eviction := object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": pod}}
	return a.Call("POST", core+"/pods/"+pod+"/eviction", eviction, nil)
}

func get[T any](a *apiServer, path string) T    { return kube.Get[T](a.APIServer, path) }
func list[T any](a *apiServer, path string) []T { return kube.List[T](a.APIServer, path) }
