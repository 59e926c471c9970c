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

// startAPIServer must run in an isolated test. The namespace admits only pods that meet the restricted Pod Security Standard.
func startAPIServer(t *testing.T) *apiServer {
	etcd := "http://" + harness.StartSubject(t).Endpoint()
	a := &apiServer{kube.Start(t, kube.Options{Etcd: []string{etcd}, Namespace: namespace}), t}
	a.Create("/api/v1/namespaces", object{"metadata": object{"name": namespace, "labels": object{"pod-security.kubernetes.io/enforce": "restricted"}}})
	a.Create(core+"/serviceaccounts", object{"metadata": object{"name": "default"}})
	a.installCRDs()
	kube.Launch(t, "kube-controller-manager", "--kubeconfig="+a.Kubeconfig, "--secure-port=0", "--leader-elect=false",
		"--controllers=statefulset,endpointslice,disruption,pvc-protection,garbagecollector")
	return a
}

func get[T any](a *apiServer, path string) T    { return kube.Get[T](a.APIServer, path) }
func list[T any](a *apiServer, path string) []T { return kube.List[T](a.APIServer, path) }
