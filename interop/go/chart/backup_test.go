package chart

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

const fileBackup = "backup.url=file:///backup/kvorum,backup.claimName=shared"

func mustContain(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("%q is not in\n%s", part, text)
		}
	}
}

func TestTheBackupIsOffByDefault(t *testing.T) {
	if text := harness.Succeeded(t, template(t)); strings.Contains(text, "backup") || strings.Contains(text, "serviceAccountName") {
		t.Error(text)
	}
}

func TestABackupToS3GetsItsFlagsCredentialsAndFiles(t *testing.T) {
	flags := slices.DeleteFunc(podTemplate(t, allValues).Spec.Containers[0].Args,
		func(flag string) bool { return !strings.HasPrefix(flag, "--backup-") })
	if want := []string{
		"--backup-url=s3://bucket/prefix?endpoint=https://127.0.0.1:9000&region=test&path-style=true",
		"--backup-key-file=/etc/etcd/backup-key/key", "--backup-auto-restore", "--backup-interval=500ms",
		"--backup-retention=0", "--backup-retention-count=10000000", "--backup-snapshot-interval=1h30m",
	}; !slices.Equal(flags, want) {
		t.Errorf("got %v, want %v", flags, want)
	}
	mustContain(t, harness.Succeeded(t, template(t, allValues)),
		`secretRef: {name: "5"}`,
		`secretName: "6"`, "mountPath: /etc/etcd/backup-key,",
		`configMap: {name: "7"`, "mountPath: /etc/etcd/backup-ca,", "AWS_CA_BUNDLE, value: /etc/etcd/backup-ca/ca.crt",
		"kind: ServiceAccount", "role: backup", `serviceAccountName: "kvorum"`,
		"policyTypes: [Ingress]")
}

func TestABackupTakesDaysAndWeeks(t *testing.T) {
	mustContain(t, harness.Succeeded(t, template(t, "--set", fileBackup+",backup.retention=1w3d,backup.snapshotInterval=0.5d")),
		"--backup-retention=1w3d", "--backup-snapshot-interval=0.5d")
}

func TestABackupUsesAnExistingClaimOrServiceAccount(t *testing.T) {
	mustContain(t, harness.Succeeded(t, template(t, "--set", fileBackup)), `claimName: "shared"`, "mountPath: /backup}")
	mustContain(t, harness.Succeeded(t, template(t, "--set", "backup.url=s3://bucket,backup.serviceAccountName=own")), `serviceAccountName: "own"`)
}

// The test follows the procedure of docs/operating/kubernetes.md.
func TestAContinuousBackupIsRestoredAfterTheLossOfAllVolumes(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		const values, store = fileBackup + ",backup.keySecretName=backup-key", "file:///backup/kvorum"
		const keyFile = "--key-file=/etc/etcd/backup-key/key"
		r.api.Create(core+"/secrets", object{"metadata": object{"name": "backup-key"}, "stringData": object{"key": strings.Repeat("5a", 32)}})
		r.api.Create(core+"/persistentvolumeclaims", object{"metadata": object{"name": "shared"},
			"spec": object{"accessModes": []string{"ReadWriteMany"}, "resources": object{"requests": object{"storage": "1Gi"}}}})
		r.install(values)
		r.awaitRollout(3)
		w := r.startWriter()
		w.stop()
		w.verifyStored()
		revision := regexp.MustCompile(`"revision":(\d+)`).FindStringSubmatch(r.pod(0).run("etcdctl", "put", "last", "1", "-w", "json"))[1]
		r.await("the last put in the backup", func() error {
			if o := r.pod(0).exec("", "etcdutl", "backup", "export", store, "/tmp/last.db", keyFile, "--revision="+revision); o.Status != 0 {
				return fmt.Errorf("status %d: %s", o.Status, o.Stderr)
			}
			return nil
		})
		history := strings.TrimSpace(r.pod(0).run("ls", "/backup/kvorum"))

		r.step("all pods lose their volumes, and found an empty cluster")
		for ordinal := range 3 {
			r.loseVolume(ordinal)
		}
		r.awaitRollout(3)
		mustContain(t, r.pod(0).run("etcdutl", "backup", "list", store), history)

		r.step("the restore")
		r.restore(values, "backup", "restore", store, keyFile, "--history="+history)
		w.verifyStored()
	})
}
