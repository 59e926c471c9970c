package chart

import (
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// The tests follow the procedures of docs/operating/kubernetes.md.

func TestAfterTwoLostVolumesThePodsWaitForTheOperator(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		r.install("fullnameOverride=etcd")
		r.awaitRollout(3)
		w := r.startWriter()
		w.stop()
		w.verifyStored()

		r.step("pods 0 and 1 lose their volumes")
		r.loseVolume(0)
		r.loseVolume(1)
		survivor := r.pod(2)
		waits := func(p *pod) bool {
			return p != nil && strings.Contains(p.process.Output(), "waiting to enter the cluster")
		}
		r.awaitTrue("waiting members", func() bool { return waits(r.pod(0)) && waits(r.pod(1)) && !survivor.ready })
		for name, p := range r.pods {
			harness.Must(t, p.prober.run(p.prober.container.StartupProbe))
			harness.Must(t, p.prober.run(p.prober.container.LivenessProbe))
			if p.ready {
				t.Fatalf("%s is ready without a quorum", name)
			}
		}

		r.step("the operator chooses pod 2")
		r.api.Patch(survivor.path(), object{"metadata": object{"annotations": object{"kvorum.dev/force-new-cluster": "true"}}})
		survivor.run("sh", "-c", "kill 1")
		r.restartContainer(survivor)
		r.awaitTrue("the survivor", func() bool { return survivor.ready })
		r.api.Delete(survivor.path())
		r.awaitRollout(3)
		w.verifyStored()
	})
}

func TestASnapshotIsRestoredWithTheToolsOfTheImage(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		const file = "/var/lib/etcd/backup.db"
		r.install("replicas=3")
		r.awaitRollout(3)
		w := r.startWriter()
		w.stop()
		w.verifyStored()
		r.pod(1).run("etcdctl", "snapshot", "save", file)
		archive := r.pod(1).run("tar", "cf", "-", file) // as kubectl cp does
		r.pod(1).run("rm", file)
		r.pod(1).run("etcdctl", "del", "--prefix", "w/")

		r.step("the restore")
		harness.Succeeded(t, r.pod(0).exec(archive, "tar", "-xmf", "-", "-C", "/"))
		r.restore("replicas=3", "snapshot", "restore", file, "--bump-revision=1000000000", "--mark-compacted")
		w.verifyStored()
		r.pod(1).run("rm", "-r", "/var/lib/etcd/data")
		if files := r.pod(1).run("ls", "/var/lib/etcd"); files != "lost+found\nrestore-1\n" {
			t.Fatalf("the volume holds %q", files)
		}
	})
}

// restore runs a restore command of etcdutl on pod 0, and installs the release again on the new directory.
func (r *release) restore(values string, command ...string) {
	url := "http://" + r.pod(0).host() + ":2380"
	command = append(command, "--data-dir=/var/lib/etcd/restore-1", "--name=kvorum-0",
		"--initial-advertise-peer-urls="+url, "--initial-cluster=kvorum-0="+url, "--initial-cluster-token=restore-1")
	r.pod(0).run(append([]string{"etcdutl"}, command...)...)
	harness.Succeeded(r.t, helm(r.t, r.api.Kubeconfig, "uninstall", r.name))
	r.awaitTrue("the end of all pods", func() bool { return len(r.pods) == 0 })
	r.install(values + ",persistence.directory=restore-1")
	r.awaitRollout(3)
}
