// Package kube starts a real kube-apiserver on loopback, and sends it plain HTTP requests.
package kube

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

// callTimeout is longer than the API server's own limit of one minute for a request.
const callTimeout = 2 * time.Minute

// Object is a piece of JSON.
type Object = map[string]any

// Options say where an API server stores its objects.
type Options struct {
	Etcd      []string    // client URLs, with their scheme
	EtcdTLS   certs.Files // etcd's CA and a client certificate; empty for plain HTTP
	Flags     []string    // appended to the common ones, which they override
	Namespace string      // the default namespace of the kubeconfig file
}

// APIServer is one kube-apiserver. All requests are those of an administrator.
type APIServer struct {
	URL        string
	Kubeconfig string // a file for Helm and the controllers
	Process    *harness.Process

	tb     testing.TB
	token  string
	user   string // impersonated, unless it is empty
	client *http.Client
}

// Start starts an API server that runs until the test ends, and waits until it is ready.
func Start(tb testing.TB, options Options) *APIServer {
	tb.Helper()
	dir, port := tb.TempDir(), strconv.Itoa(harness.ReservePort(tb))
	a := &APIServer{URL: "https://127.0.0.1:" + port, tb: tb, token: rand.Text()}
	files, err := certs.Write(dir)
	a.must(err)
	config, err := files.ClientConfig()
	a.must(err)
	a.client = &http.Client{Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}}

	kubeconfig, err := json.Marshal(Object{
		"apiVersion": "v1", "kind": "Config", "current-context": "test",
		"clusters": []Object{{"name": "test", "cluster": Object{"server": a.URL, "certificate-authority": files.CA}}},
		"users":    []Object{{"name": "test", "user": Object{"token": a.token}}},
		"contexts": []Object{{"name": "test", "context": Object{"cluster": "test", "user": "test", "namespace": options.Namespace}}},
	})
	a.must(err)
	a.Kubeconfig = filepath.Join(dir, "kubeconfig")
	a.must(os.WriteFile(a.Kubeconfig, kubeconfig, 0o600))
	tokens := filepath.Join(dir, "tokens")
	a.must(os.WriteFile(tokens, []byte(a.token+",test,test,system:masters\n"), 0o600))

	flags := []string{
		"--etcd-servers=" + strings.Join(options.Etcd, ","), "--bind-address=127.0.0.1", "--secure-port=" + port,
		"--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", // the reconciler refuses a loopback address
		"--service-cluster-ip-range=10.96.0.0/24", "--token-auth-file=" + tokens,
		"--tls-cert-file=" + files.Cert, "--tls-private-key-file=" + files.Key, "--service-account-issuer=" + a.URL,
		"--service-account-key-file=" + files.Key, "--service-account-signing-key-file=" + files.Key,
	}
	if etcd := options.EtcdTLS; etcd.CA != "" {
		flags = append(flags, "--etcd-cafile="+etcd.CA, "--etcd-certfile="+etcd.Cert, "--etcd-keyfile="+etcd.Key)
	}
	flags = append(flags, options.Flags...)
	a.Process = Launch(tb, "kube-apiserver", flags...)
	harness.Await(tb, "kube-apiserver", func() error {
		if !a.Process.Running() {
			tb.Fatal("kube-apiserver has ended")
		}
		return a.Call("GET", "/readyz", nil, nil)
	})
	return a
}

// Launch starts one of Kubernetes' programs. A failed test prints the end of its log.
func Launch(tb testing.TB, name string, flags ...string) *harness.Process {
	tb.Helper()
	commandLine := append([]string{harness.Installed(tb, "kubernetes", name)}, flags...)
	process := harness.Launch(tb, commandLine, nil, filepath.Join(tb.TempDir(), "log"))
	tb.Cleanup(func() { process.LogOnFailure(tb, name) })
	return process
}

// As returns the same server, for requests in the name of another user.
func (a APIServer) As(user string) *APIServer {
	a.user = user
	return &a
}

// StatusError is an answer with a status of 300 or more.
type StatusError struct {
	Code    int
	Message string
}

func (e *StatusError) Error() string { return e.Message }

// Open sends a request, and returns the body of the answer, for example a watch or the metrics.
// The body of the request may be nil. A PATCH is a merge patch.
func (a *APIServer) Open(ctx context.Context, method, path string, body Object) (io.ReadCloser, error) {
	var content []byte
	if body != nil {
		var err error
		if content, err = json.Marshal(body); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, a.URL+path, bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+a.token)
	if a.user != "" {
		request.Header.Set("Impersonate-User", a.user)
	}
	if method == "PATCH" {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := a.client.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode >= 300 {
		defer response.Body.Close()
		text, _ := io.ReadAll(response.Body)
		return nil, &StatusError{response.StatusCode, fmt.Sprintf("%s %s: %s: %s", method, path, response.Status, text)}
	}
	return response.Body, nil
}

// Call sends a request, and decodes the answer into a result, which may be nil. Any goroutine may call it.
func (a *APIServer) Call(method, path string, body Object, result any) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	answer, err := a.Open(ctx, method, path, body)
	if err != nil {
		return err
	}
	defer answer.Close()
	text, err := io.ReadAll(answer)
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(text, result)
}

// Create, Patch, Delete, Get and List end the test if the request fails.
func (a *APIServer) Create(path string, body Object) { a.must(a.Call("POST", path, body, nil)) }
func (a *APIServer) Patch(path string, body Object)  { a.must(a.Call("PATCH", path, body, nil)) }
func (a *APIServer) Delete(path string)              { a.must(a.Call("DELETE", path, nil, nil)) }

func Get[T any](a *APIServer, path string) (result T) {
	a.must(a.Call("GET", path, nil, &result))
	return result
}

func List[T any](a *APIServer, path string) []T { return Get[struct{ Items []T }](a, path).Items }

func (a *APIServer) must(err error) {
	a.tb.Helper()
	if err != nil {
		a.tb.Fatal(err)
	}
}
