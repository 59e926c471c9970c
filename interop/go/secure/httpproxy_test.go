package secure

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// startHTTPProxy starts a proxy that needs a password and leads every host to
// 127.0.0.1. It returns an environment that names the proxy in variable.
func startHTTPProxy(t *testing.T, variable string) []string {
	t.Helper()
	forward := &httputil.ReverseProxy{FlushInterval: -1, Transport: &http.Transport{DisableKeepAlives: true},
		Rewrite:      func(r *httputil.ProxyRequest) { r.Out.URL.Host = "127.0.0.1:" + r.In.URL.Port() },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Proxy-Authorization") != "Basic dTpw" {
			w.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		if r.Method != http.MethodConnect {
			forward.ServeHTTP(w, r)
			return
		}
		far, err := net.Dial("tcp", "127.0.0.1:"+r.URL.Port())
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		defer far.Close()
		near, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		fmt.Fprint(near, "HTTP/1.1 200 OK\r\n\r\n")
		go func() {
			defer near.Close()
			_, _ = io.Copy(near, far)
		}()
		_, _ = io.Copy(far, near)
	}))
	t.Cleanup(proxy.Close)
	return append(os.Environ(), "NO_PROXY=", "no_proxy=", variable+"=http://u:p@"+proxy.Listener.Addr().String())
}

// Only the proxy knows the members' names, which have underscores.
func TestPeersReachEachOtherThroughAProxy(t *testing.T) {
	ca := newAuthority(t, "ca")
	own := ca.issue(t, "member", []string{"127.0.0.1", "m_0.invalid", "m_1.invalid"}, nil)
	for scheme, flags := range map[string][]string{"http": nil, "https": peerFlags(own, ca.File)} {
		t.Run(scheme, func(t *testing.T) {
			env := startHTTPProxy(t, strings.ToUpper(scheme)+"_PROXY")
			var members []*harness.Member
			var initial []string
			for i, binary := range []string{harness.Subject(), harness.Reference()} {
				m := harness.NewMember(t, fmt.Sprint("m", i), binary)
				url := fmt.Sprintf("%s://m_%d.invalid:%d", scheme, i, m.PeerPort)
				m.Env = env
				m.Flags = append([]string{"--name=" + m.Name, "--initial-advertise-peer-urls=" + url,
					fmt.Sprintf("--listen-peer-urls=%s://127.0.0.1:%d", scheme, m.PeerPort)}, flags...)
				members, initial = append(members, m), append(initial, m.Name+"="+url)
			}
			for _, m := range members {
				m.Flags = append(m.Flags, "--initial-cluster="+strings.Join(initial, ","))
			}
			harness.StartAll(t, members...)
			// a member reads its messages from a stream that it has dialled itself
			const dialled = `established TCP streaming connection with remote peer","stream-reader-type"`
			if err := members[0].Process().AwaitLog(dialled, patience); err != nil {
				t.Error(err)
			}
			run(t, members[0], "put", "k", "v")
		})
	}
}

func TestTheGRPCProxyAndDiscoveryReachAMemberThroughAProxy(t *testing.T) {
	ca := newAuthority(t, "ca")
	server := ca.issue(t, "server", []string{"127.0.0.1", "far_1.invalid"}, nil)
	m := overTLS(t, "real", harness.Reference(), "--cert-file="+server.Cert, "--key-file="+server.Key)
	m.Start(t)
	env := append(startHTTPProxy(t, "HTTPS_PROXY"), "SSL_CERT_FILE="+ca.File)
	// The first endpoint is down. Its scheme is the only reason to use TLS with the second.
	endpoints := fmt.Sprintf("https://%s,far_1.invalid:%d", harness.ReserveAddress(t), m.ClientPort)

	address := harness.ReserveAddress(t)
	harness.Launch(t, []string{harness.Subject(), "grpc-proxy", "start", "--endpoints=" + endpoints, "--listen-addr=" + address},
		env, t.TempDir()+"/log")
	put := harness.Etcdctl(address, "--command-timeout=60s", "--dial-timeout=60s", "put", "/_etcd/registry/token/_config/size", "1")
	if o := harness.Run(2*patience, "", nil, put...); o.Status != 0 {
		t.Fatal(o.Stderr)
	}

	founder := harness.NewMember(t, "founder", harness.Subject())
	founder.Env = env
	founder.Flags = []string{"--initial-cluster=", "--discovery-token=token",
		fmt.Sprintf("--discovery-endpoints=https://far_1.invalid:%d", m.ClientPort)}
	founder.Start(t)
}
