package kube

import (
	"regexp"
	"testing"

	"kvorum.dev/interop/harness"
)

// ImageName is the name under which kubeadm knows the image of the server under test.
func ImageName(tb testing.TB) string {
	tb.Helper()
	printed := harness.Run(callTimeout, "", nil, harness.Subject(), "--version").Stdout
	versions := regexp.MustCompile(`(?s)^etcd Version: (\S+).*Kvorum Version: (\S+)`).FindStringSubmatch(printed)
	if versions == nil {
		tb.Skipf("the server under test is not Kvorum: %s", printed)
	}
	return "localhost/kvorum/etcd:" + versions[1] + "-kvorum." + versions[2]
}
