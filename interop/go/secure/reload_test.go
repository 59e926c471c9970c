package secure

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestEachFailedReloadShowsInAMetricAndInDoctorUntilItIsMended(t *testing.T) {
	clients, peers, issuer := newAuthority(t, "clients"), newAuthority(t, "peers"), newIssuer(t)
	server, member, calls := clients.issue(t, "server", loopback, nil), peers.issue(t, "member", loopback, nil), peers.issue(t, "calls", loopback, nil)
	files := map[string]string{
		"cert-file": server.Cert, "trusted-ca-file": clients.File, "client-crl-file": clients.revoke(t, member),
		"peer-cert-file": member.Cert, "peer-client-cert-file": calls.Cert, "peer-trusted-ca-file": peers.File,
		"peer-crl-file": peers.revoke(t, server), "auth-identity-file": issuer.file,
	}
	m := harness.NewMember(t, "ours", harness.Subject(), "--key-file="+server.Key, "--peer-key-file="+member.Key, "--peer-client-key-file="+calls.Key)
	m.Flags = append(m.Flags, fmt.Sprintf("--listen-client-urls=http://%s,https://%s", m.Endpoint(), harness.ReserveAddress(t)))
	for flag, file := range files {
		m.Flags = append(m.Flags, "--"+flag+"="+file)
	}
	m.Start(t)
	files["issuer-keys"] = filepath.Join(filepath.Dir(issuer.file), "keys.json")
	expect := func(value string, isReported bool) {
		for setting := range files {
			harness.Await(t, "the metric of "+setting, func() error {
				if series := fmt.Sprintf("kvorum_reload_failed{setting=%q} %s\n", setting, value); !strings.Contains(harness.Page(t, m.Endpoint(), "/metrics"), series) {
					return fmt.Errorf("no %s", series)
				}
				return nil
			})
		}
		harness.Await(t, "doctor", func() error {
			report := harness.Run(patience, "", nil, harness.SubjectTool("etcdctl"), "--endpoints="+m.Endpoint(), "doctor").Stdout
			for setting := range files {
				if strings.Contains(report, "cannot reload "+setting+",") != isReported {
					return fmt.Errorf("about %s: %s", setting, report)
				}
			}
			return nil
		})
	}
	expect("0", false)
	contents := map[string][]byte{}
	for _, file := range files {
		contents[file] = must(os.ReadFile(file))
		harness.Must(t, os.WriteFile(file, contents[file][:5], 0o600))
	}
	expect("1", true)
	for file, content := range contents {
		harness.Must(t, os.WriteFile(file, content, 0o600))
	}
	expect("0", false)
}
