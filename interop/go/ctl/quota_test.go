package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"kvorum.dev/interop/harness"
)

func TestQuotasInAClusterWithEtcd(t *testing.T) {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd has no quotas by prefix")
	}
	var members []*harness.Member
	var peers []string
	for i, binary := range []string{harness.Subject(), harness.Subject(), harness.Reference()} {
		m := harness.NewMember(t, fmt.Sprintf("m%d", i), binary)
		peer := fmt.Sprintf("http://127.0.0.1:%d", m.PeerPort)
		m.Flags = []string{"--name=" + m.Name, "--initial-advertise-peer-urls=" + peer, "--advertise-client-urls=http://" + m.Endpoint()}
		members, peers = append(members, m), append(peers, m.Name+"="+peer)
	}
	for i, m := range members {
		m.Flags = append(m.Flags, "--initial-cluster="+strings.Join(peers, ","))
		if i < 2 {
			file := filepath.Join(t.TempDir(), "quotas.yaml")
			if err := os.WriteFile(file, fmt.Appendf(nil, "quotas: [{prefix: /a/, keys: %d}]", i+1), 0o644); err != nil {
				t.Fatal(err)
			}
			m.Flags = append(m.Flags, "--quota-file="+file)
		}
	}
	harness.StartAll(t, members...)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	// Each member applies its own limit, and etcd has none.
	var revision int64
	for i, m := range members {
		answer, err := m.Client(t).Put(ctx, fmt.Sprint("/a/", i), "")
		if err != nil {
			t.Fatal(err)
		}
		revision = answer.Header.Revision
	}
	_, err := members[0].Client(t).Put(ctx, "/a/more", "")
	if status.Code(err) != codes.FailedPrecondition || errors.Is(err, rpctypes.ErrNoSpace) {
		t.Errorf("a put into the full prefix ended with %v", err)
	}
	if page := harness.Page(t, members[0].Endpoint(), "/metrics"); !strings.Contains(page, `kvorum_quota_refusals_total{prefix="/a/"} 1`+"\n") {
		t.Error("clientv3 has not sent the refused put exactly once")
	}
	for _, m := range members[1:] {
		m.MustHaveHash(t, revision, members[0].HashKV(t, revision))
	}

	harness.Await(t, "the doctor's finding", func() error {
		o := harness.Run(time.Minute, "", nil, harness.SubjectTool("etcdctl"), "--endpoints="+members[0].Endpoint(), "doctor")
		if !strings.Contains(o.Stdout, "has its own: (m0), (m1). No quota limits the writes through m2.") {
			return errors.New(o.Stdout + o.Stderr)
		}
		return nil
	})
}
