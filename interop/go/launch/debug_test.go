package launch

import (
	"strings"
	"testing"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

// The member has a network of its own, whose loopback device has a second address.
func TestTheMetricsPortHasDebugPagesForLoopbackAndForCertificates(t *testing.T) {
	harness.NeedsNamespaces(t)
	harness.Needs(t, "ip", "curl")
	dir := t.TempDir()
	_, err := certs.Write(dir)
	harness.Must(t, err)
	got := harness.MustRun(t, "unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", `cd "$2"
ip link set lo up; ip address add 192.0.2.1/32 dev lo
"$1" --listen-metrics-urls=http://127.0.0.1:1,https://127.0.0.1:2 --cert-file=cert.pem --key-file=key.pem \
  --trusted-ca-file=ca.pem >log 2>&1 &
get() { curl -s --noproxy '*' --retry 60 --retry-delay 1 --retry-connrefused -w '%{http_code}\n' "$@"; }
get -o body http://127.0.0.1:1/debug/vars
get -o body --interface 192.0.2.1 --cacert ca.pem --cert cert.pem --key key.pem https://127.0.0.1:2/debug/vars
get -o body --interface 192.0.2.1 http://127.0.0.1:1/metrics
get --interface 192.0.2.1 http://127.0.0.1:1/debug/vars`, "sh", harness.Subject(), dir)
	if !strings.HasPrefix(got, "200\n200\n200\n") || !strings.Contains(got, "use the client port: http://localhost:2379\n403") {
		t.Error(got)
	}
}
