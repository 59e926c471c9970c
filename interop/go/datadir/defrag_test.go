package datadir

import (
	"context"
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

// Kvorum's defragmentation can give a large value a leaf of its own, which bbolt's splits never do.
func TestEtcdRemovesLargeValuesFromADefragmentedFile(t *testing.T) {
	const keys = 12
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	m := harness.NewMember(t, "ours", harness.Subject())
	m.Start(t)
	m.AwaitStorageVersion(t)
	client := m.Client(t)
	for n := range keys {
		_, err := client.Put(ctx, fmt.Sprint(n), strings.Repeat("x", (n+3)*100_000))
		harness.Must(t, err)
	}
	_, err := client.Defragment(ctx, m.Endpoint())
	harness.Must(t, err)
	before := takePicture(t, m, 0)
	m.Terminate(t)
	audit(t, m, 0, 0)

	m.Binary = harness.Reference()
	m.Start(t)
	before.mustEqual(t, takePicture(t, m, 0), "after the defragmentation")
	client = m.Client(t)
	for n := range keys {
		key := n * 5 % keys
		deleted, err := client.Delete(ctx, fmt.Sprint(key), clientv3.WithPrevKV())
		harness.Must(t, err)
		if len(deleted.PrevKvs) != 1 || len(deleted.PrevKvs[0].Value) != (key+3)*100_000 {
			t.Fatalf("key %d has lost its value", key)
		}
		_, err = client.Compact(ctx, deleted.Header.Revision, clientv3.WithCompactPhysical())
		harness.Must(t, err)
	}
	m.Terminate(t)
	audit(t, m, 0, 0)
}
