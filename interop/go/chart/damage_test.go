package chart

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// Pod 0 still runs with the member list of the installation, which names no other member.
func TestADamagedMemberHealsWithinItsContainerAfterScaling(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		r.install("replicas=1,tls.peer.issuerRef.name=ca")
		ids := r.awaitRollout(1)
		first := r.pod(0)
		first.run("etcdctl", "put", "account", "AMOUNT=1000")
		w := r.startWriter()
		ids = r.scaleUp(ids, 3)

		r.step("a value changes in the database of pod 0")
		claim := get[struct{ Metadata metadata }](r.api, core+"/persistentvolumeclaims/data-kvorum-0")
		data := filepath.Join(r.claims, claim.Metadata.UID, "data")
		overwrite(t, filepath.Join(data, "member", "snap", "db"), "AMOUNT=1000", "AMOUNT=9000")
		r.awaitTrue("the replacement", func() bool {
			kept, _ := filepath.Glob(filepath.Join(data, "set-aside", "*", "member"))
			return len(kept) == 1 && first.prober.run(first.prober.container.ReadinessProbe) == nil
		})
		if r.awaitRollout(3)[0] == ids[0] {
			t.Fatal("pod 0 has kept its ID")
		}
		if value := first.run("etcdctl", "get", "account"); !strings.Contains(value, "AMOUNT=1000") {
			t.Fatalf("pod 0 serves %q", value)
		}
		w.verify()
	})
}

// overwrite changes each occurrence of a text in place.
func overwrite(t *testing.T, path, old, changed string) {
	content, err := os.ReadFile(path)
	harness.Must(t, err)
	if !bytes.Contains(content, []byte(old)) {
		t.Fatalf("%s does not contain %q", path, old)
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	harness.Must(t, err)
	defer file.Close()
	for offset := range content {
		if bytes.HasPrefix(content[offset:], []byte(old)) {
			_, err := file.WriteAt([]byte(changed), int64(offset))
			harness.Must(t, err)
		}
	}
}
