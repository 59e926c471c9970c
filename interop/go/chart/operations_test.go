package chart

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// oddName is as long as Helm allows, and is no valid name of a service.
var oddName = "1.release-" + strings.Repeat("x", 43)

func TestInstallLostVolumeRollingUpdateAndScalingToFive(t *testing.T) {
	withRelease(t, oddName, func(r *release) {
		r.clientTLS = r.ca.clientConfig()
		r.install("tls.client.issuerRef.name=ca,tls.peer.issuerRef.name=ca,serviceMonitor.enabled=true")
		founders := r.awaitRollout(3)
		w := r.startWriter()
		r.verifyAccess()

		r.step("pod 0 loses its volume")
		r.loseVolume(0)
		refused(t, r.upgrade("podLabels.update=early"), "a restart could cost the quorum")
		healed := r.awaitRollout(3)
		if healed[0] == founders[0] || !slices.Equal(healed[1:], founders[1:]) {
			t.Fatalf("only pod 0 should have a new ID: %x, then %x", founders, healed)
		}
		w.verify()

		r.step("a rolling update, in which pod 2 loses its volume")
		r.deleteClaim(2)
		restarts := 0
		r.beforeTermination = func(p *pod) {
			if ids := r.voters(3); restarts > 0 && ids[2] == healed[2] {
				t.Fatalf("%s stops before pod 2 votes again", p.Metadata.Name)
			}
			restarts++
		}
		harness.Succeeded(t, r.upgrade("extraArgs={--snapshot-count=500,--snapshot-catchup-entries=100}"))
		updated := r.awaitRollout(3)
		if restarts != 3 || !slices.Equal(updated[:2], healed[:2]) {
			t.Fatalf("%d restarts; IDs %x, then %x", restarts, healed, updated)
		}
		w.verify()

		r.scaleUp(updated, 5)
		w.verify()
	})
}

// If all members have new addresses within the time of a DNS cache, no member may reach another.
func TestARollingUpdateWaitsForDNSCaches(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		const pause = 20 * time.Second // longer than a start
		r.install("replicas=3")
		r.awaitRollout(3)
		w := r.startWriter()
		var previous string
		r.beforeTermination = func(p *pod) {
			if previous != "" {
				if age := time.Since(r.pods[previous].prober.began); age < pause {
					t.Fatalf("%s stops only %v after the start of %s", p.Metadata.Name, age, previous)
				}
			}
			previous = p.Metadata.Name
		}
		harness.Succeeded(t, r.upgrade("podLabels.update=second,minReadySeconds="+strconv.Itoa(int(pause.Seconds()))))
		r.awaitRollout(3)
		if previous != r.podName(0) {
			t.Fatalf("the update has ended with %q", previous)
		}
		w.verify()
	})
}

// verifyAccess checks who may use the ports, although one CA has signed all certificates.
func (r *release) verifyAccess() {
	p := r.pod(1)
	p.run("etcdctl", "--dial-timeout=30s", "--command-timeout=30s", "endpoint", "health", "--cluster")
	anonymous := r.ca.clientConfig()
	anonymous.Certificates = nil
	for _, c := range []struct {
		caller, port string
		transport    *http.Transport
		allowed      bool
	}{
		{"a client", "2379", &http.Transport{TLSClientConfig: r.clientTLS}, true},
		{"a client without a certificate", "2379", &http.Transport{TLSClientConfig: anonymous}, false},
		{"a member", "2380", &http.Transport{TLSClientConfig: r.ca.clientConfig(r.pod(0).host())}, true},
		{"a client", "2380", &http.Transport{TLSClientConfig: r.clientTLS}, false},
	} {
		err := fetch(&http.Client{Transport: c.transport, Timeout: patience}, "https://"+p.host()+":"+c.port+"/version")
		if (err == nil) != c.allowed {
			r.t.Fatalf("%s on port %s: allowed should be %v, the error is %v", c.caller, c.port, c.allowed, err)
		}
	}
}

// scaleUp requires that the old members keep running.
func (r *release) scaleUp(old []uint64, replicas int) []uint64 {
	r.step("scaling to " + strconv.Itoa(replicas))
	r.beforeTermination = func(p *pod) { r.t.Fatalf("scaling restarts %s", p.Metadata.Name) }
	harness.Succeeded(r.t, r.upgrade("replicas="+strconv.Itoa(replicas)))
	ids := r.awaitRollout(replicas)
	if !slices.Equal(ids[:len(old)], old) {
		r.t.Fatalf("scaling has changed the IDs from %x to %x", old, ids)
	}
	r.beforeTermination = nil
	return ids
}

func TestScalingFromOneToFiveAndDownToThree(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		r.clientTLS = r.ca.clientConfig()
		r.createSecret(certificateSpec{
			SecretName: "own",
			DNSNames:   []string{"*.kvorum-members." + serviceDomain, "kvorum." + serviceDomain},
			Usages:     []string{"server auth", "client auth"},
		})
		r.install("replicas=1,tls.client.secretName=own,tls.peer.secretName=own")
		ids := r.awaitRollout(1)
		w := r.startWriter()
		ids = r.scaleUp(r.scaleUp(ids, 3), 5)
		w.verify()
		for _, change := range []string{"tls.peer.secretName=", "fullnameOverride=other", "persistence.directory=other"} {
			refused(t, r.upgrade(change), "cannot change")
		}

		r.step("scaling to 3")
		refused(t, r.upgrade("replicas=3,confirmScaleDownTo=3"), "etcdctl member remove")
		for _, ordinal := range []int{4, 3} {
			r.pod(ordinal).mayExit = true
			r.awaitTrue("the removal", func() bool { // refused while a member has been connected for less than 5 s
				r.pod(0).exec("", "etcdctl", "member", "remove", strconv.FormatUint(ids[ordinal], 16))
				return !r.pod(ordinal).ready
			})
			r.restartContainer(r.pod(ordinal))
			r.awaitTrue("the removed member to stay out", func() bool { return !r.pod(ordinal).process.Running() })
		}
		refused(t, r.upgrade("replicas=3"), "confirmScaleDownTo=3")
		harness.Succeeded(t, r.upgrade("replicas=3,confirmScaleDownTo=3"))
		r.awaitRollout(3)
		w.verify()

		r.step("two evictions")
		r.await("the first eviction", func() error { return r.evict(0) })
		if err := r.evict(1); err == nil || !strings.Contains(err.Error(), "disruption budget") {
			t.Fatalf("the second eviction: %v", err)
		}
		r.awaitRollout(3)
		w.verify()
	})
}

func (r *release) evict(ordinal int) error { return r.api.evict(r.podName(ordinal)) }

// restartContainer waits for an expected exit, and starts the container again in the same pod.
func (r *release) restartContainer(p *pod) {
	p.mayExit = true
	r.awaitTrue("the exit", func() bool { return !p.process.Running() })
	p.prober.stop()
	p.startContainer()
}
