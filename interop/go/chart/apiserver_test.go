package chart

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	apiURL    = "https://127.0.0.1:6443"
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
	t                 *testing.T
	kubeconfig, token string
	client            *http.Client
}

// startAPIServer must run in an isolated test. The namespace admits only pods that meet the restricted Pod Security Standard.
func startAPIServer(t *testing.T) *apiServer {
	dir := t.TempDir()
	files, err := certs.Write(dir)
	must(t, err)
	config, err := files.ClientConfig()
	must(t, err)
	a := &apiServer{t: t, token: rand.Text(), client: &http.Client{Timeout: patience, Transport: &http.Transport{TLSClientConfig: config}}}
	a.kubeconfig = write(t, dir, "kubeconfig", toJSON(t, object{
		"apiVersion": "v1", "kind": "Config", "current-context": "test",
		"clusters": []object{{"name": "test", "cluster": object{"server": apiURL, "certificate-authority": files.CA}}},
		"users":    []object{{"name": "test", "user": object{"token": a.token}}},
		"contexts": []object{{"name": "test", "context": object{"cluster": "test", "user": "test", "namespace": namespace}}},
	}))
	server := a.launch("kube-apiserver", "--etcd-servers=http://"+harness.StartSubject(t).Endpoint(),
		"--bind-address=127.0.0.1", "--advertise-address="+nodeIP, "--service-cluster-ip-range=10.96.0.0/24",
		"--tls-cert-file="+files.Cert, "--tls-private-key-file="+files.Key,
		"--token-auth-file="+write(t, dir, "tokens", []byte(a.token+",test,test,system:masters\n")),
		"--service-account-issuer="+apiURL, "--service-account-key-file="+files.Key, "--service-account-signing-key-file="+files.Key)
	harness.Await(t, "kube-apiserver", func() error {
		if !server.Running() {
			t.Fatal("kube-apiserver has ended")
		}
		return a.call("GET", "/readyz", nil, nil)
	})
	a.create("/api/v1/namespaces", object{"metadata": object{"name": namespace, "labels": object{"pod-security.kubernetes.io/enforce": "restricted"}}})
	a.create(core+"/serviceaccounts", object{"metadata": object{"name": "default"}})
	a.installCRDs()
	a.launch("kube-controller-manager", "--kubeconfig="+a.kubeconfig, "--secure-port=0", "--leader-elect=false",
		"--controllers=statefulset,endpointslice,disruption,pvc-protection,garbagecollector")
	return a
}

func (a *apiServer) launch(name string, flags ...string) *harness.Process {
	process := harness.Launch(a.t, append([]string{program(a.t, "kubernetes", name)}, flags...), nil, filepath.Join(a.t.TempDir(), "log"))
	a.t.Cleanup(func() { logOnFailure(a.t, name, process) })
	return process
}

func logOnFailure(t *testing.T, name string, process *harness.Process) {
	if t.Failed() {
		log := process.Output()
		t.Logf("end of the log of %s:\n%s", name, log[max(0, len(log)-4000):])
	}
}

// call sends a request. The body and the result may be nil.
func (a *apiServer) call(method, path string, body object, result any) error {
	var content []byte
	if body != nil {
		content = toJSON(a.t, body)
	}
	request, err := http.NewRequest(method, apiURL+path, bytes.NewReader(content))
	must(a.t, err)
	request.Header.Set("Authorization", "Bearer "+a.token)
	if method == "PATCH" {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := a.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, text)
	}
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(text, result)
}

func (a *apiServer) create(path string, body object) { must(a.t, a.call("POST", path, body, nil)) }
func (a *apiServer) patch(path string, body object)  { must(a.t, a.call("PATCH", path, body, nil)) }
func (a *apiServer) delete(path string)              { must(a.t, a.call("DELETE", path, nil, nil)) }

func get[T any](a *apiServer, path string) (result T) {
	must(a.t, a.call("GET", path, nil, &result))
	return result
}

func list[T any](a *apiServer, path string) []T { return get[struct{ Items []T }](a, path).Items }
