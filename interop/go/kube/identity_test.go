package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

// The file is that of the manual. As in a pod, the member fetches the keys with its own service account.
func TestGosClientsLogInWithAServiceAccountToken(t *testing.T) {
	harness.LongTier(t)
	a := Start(t, Options{Etcd: []string{"http://" + harness.StartSubject(t).Endpoint()}, Flags: []string{"--authorization-mode=RBAC"}})
	tokenOf := func(account string, audiences ...string) string {
		const accounts = "/api/v1/namespaces/default/serviceaccounts"
		harness.Await(t, "the namespace", func() error { return a.Call("POST", accounts, Object{"metadata": Object{"name": account}}, nil) })
		var issued struct{ Status struct{ Token string } }
		harness.Must(t, a.Call("POST", accounts+"/"+account+"/token", Object{"spec": Object{"audiences": audiences}}, &issued))
		return issued.Status.Token
	}
	dir := t.TempDir()
	own, orders := tokenOf("kvorum"), tokenOf("orders", "etcd")
	harness.Must(t, os.WriteFile(filepath.Join(dir, "token"), []byte(own), 0o600))
	harness.Must(t, os.WriteFile(filepath.Join(dir, "identities.yaml"), fmt.Appendf(nil, `issuers:
  - issuer: %s
    audience: etcd
    keys-url: %[1]s/openid/v1/jwks
    keys-ca-file: %s
    keys-token-file: token
    subjects:
      - {prefix: "system:serviceaccount:default:", user: app}
`, a.URL, certs.In(filepath.Dir(a.Kubeconfig)).CA), 0o600))
	m := harness.StartSubject(t, "--auth-identity-file="+filepath.Join(dir, "identities.yaml"))
	for _, command := range []string{
		"user add root:secret", "user add app --no-password", "role add app", "role grant-permission app readwrite key",
		"user grant-role app app", "auth enable",
	} {
		harness.MustRun(t, harness.Etcdctl(m.Endpoint(), strings.Fields(command)...)...)
	}

	for _, login := range [][]string{{"--user=app", "--password=" + orders}, {"--auth-jwt-token=" + orders}} {
		harness.MustRun(t, harness.Etcdctl(m.Endpoint(), append(login, "put", "key", "value")...)...)
	}
	for token, isValid := range map[string]bool{orders: true, own: false} {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{m.Endpoint()}, Username: "app", Password: token})
		if err == nil {
			_, err = client.Put(t.Context(), "key", "value")
			client.Close()
		}
		if (err == nil) != isValid {
			t.Errorf("a token that is valid: %v; error: %v", isValid, err)
		}
	}
	harness.Must(t, m.Process().AwaitLog("not etcd", callTimeout))
}
