package chart

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
	"sigs.k8s.io/yaml"
)

// bareRelease is the chart under the real controllers, without containers. The test sets each pod's status.
type bareRelease struct{ *apiServer }

type podState struct {
	Metadata metadata
	Spec     struct{ NodeName string }
	Status   struct {
		Conditions []object
	}
}

func withoutContainers(t *testing.T) bareRelease {
	harness.LongTier(t)
	harness.Needs(t, harness.Installed(t, "helm", "helm"),
		harness.Installed(t, "kubernetes", "kube-apiserver"), harness.Installed(t, "kubernetes", "kube-controller-manager"))
	a := startControlPlane(t)
	a.Create("/api/v1/nodes", object{"metadata": object{"name": "node"}})
	return bareRelease{a}
}

func voter(ordinal int) string { return "kvorum-" + strconv.Itoa(ordinal) }

func (r bareRelease) helm(command string, flags ...string) harness.Outcome {
	return helm(r.t, r.Kubeconfig, append([]string{command, "kvorum", chartDir()}, flags...)...)
}

func (r bareRelease) pod(ordinal int) podState {
	return get[podState](r.apiServer, core+"/pods/"+voter(ordinal))
}

// start waits for new pods, binds them to the node, and makes them ready.
func (r bareRelease) start(ordinals ...int) {
	for _, ordinal := range ordinals {
		binding := object{"metadata": object{"name": voter(ordinal)}, "target": object{"name": "node"}}
		harness.Await(r.t, "a new "+voter(ordinal), func() error { return r.Call("POST", core+"/pods/"+voter(ordinal)+"/binding", binding, nil) })
		r.setReady(ordinal, "True")
	}
}

func (r bareRelease) setReady(ordinal int, status string) {
	condition := object{"type": "Ready", "status": status, "lastTransitionTime": time.Now().Format(time.RFC3339)}
	ip := podNetwork + strconv.Itoa(2+ordinal) // only for the endpoints; nothing connects to it
	r.Patch(core+"/pods/"+voter(ordinal)+"/status", object{"status": object{"phase": "Running", "podIP": ip, "conditions": []object{condition}}})
}

// finish waits until the pod terminates, and then removes it, as a kubelet does.
func (r bareRelease) finish(ordinal int) {
	r.t.Helper()
	harness.Await(r.t, "the deletion of "+voter(ordinal), func() error {
		if r.pod(ordinal).Metadata.DeletionTimestamp == "" {
			return errors.New("it runs")
		}
		return nil
	})
	r.Delete(core + "/pods/" + voter(ordinal) + "?gracePeriodSeconds=0")
}

// mustSpare waits until the controller has seen so many available pods, and requires that a voter still runs. The
// controller writes its status after its deletions. Its events are no evidence, because their rate is limited.
func (r bareRelease) mustSpare(ordinal, available int) {
	r.t.Helper()
	harness.Await(r.t, "the controller", func() error {
		set := get[statefulSet](r.apiServer, inGroup("apps")+"/statefulsets/kvorum")
		if r.pod(ordinal).Metadata.DeletionTimestamp != "" {
			r.t.Fatalf("%s stops while another voter is not back", voter(ordinal))
		}
		if set.Status.ObservedGeneration != set.Metadata.Generation || set.Status.AvailableReplicas != available {
			return fmt.Errorf("%+v", set.Status)
		}
		return nil
	})
}

// awaitPolicy waits until the API server has loaded the policy, or has dropped it. Pod 0 must not be ready.
func (r bareRelease) awaitPolicy(loaded bool) {
	r.t.Helper()
	harness.Await(r.t, "the admission policy", func() error {
		err := r.As("system:kube-controller-manager").Call("DELETE", core+"/pods/"+voter(2)+"?dryRun=All", nil, nil)
		if loaded == (err != nil && strings.Contains(err.Error(), "the update waits until "+voter(0))) {
			return nil
		}
		return fmt.Errorf("a deletion gives %v", err)
	})
}

func (r bareRelease) restartAll(mark string) {
	r.Patch(inGroup("apps")+"/statefulsets/kvorum", object{"spec": object{"template": object{"metadata": object{"annotations": object{"restart": mark}}}}})
}

func TestHelmRefusesAnUpdateThatWouldNotWaitForAVoter(t *testing.T) {
	r := withoutContainers(t)
	harness.Succeeded(t, r.helm("install", "--set=replicas=5"))
	r.start(0, 1, 2, 3, 4)
	upgrade := func() harness.Outcome { return r.helm("upgrade", "--reuse-values", "--dry-run=server") }
	harness.Succeeded(t, upgrade())

	r.setReady(1, "False")
	refused(t, upgrade(), "only the pods [0 2 3 4]")
	r.setReady(1, "True")

	// The update replaces this pod first, and waits for it.
	r.setReady(4, "False")
	harness.Succeeded(t, upgrade())
	r.setReady(4, "True")

	// An evicted pod is ready until its probe fails.
	harness.Await(t, "an eviction", func() error { return r.evict(voter(0)) })
	refused(t, upgrade(), "only the pods [1 2 3 4]")

	// New values may be the repair of a cluster without a quorum.
	for ordinal := range 5 {
		r.setReady(ordinal, "False")
	}
	harness.Succeeded(t, upgrade())
}

func TestWithTheAdmissionPolicyAnUpdateWaitsForEveryVoter(t *testing.T) {
	r := withoutContainers(t)
	harness.Succeeded(t, r.helm("install", "--set=admissionPolicy.enabled=true"))
	r.start(0, 1, 2)
	r.setReady(0, "False")
	r.awaitPolicy(true)
	// The API server's cache must still be current for a second policy.
	harness.Succeeded(t, r.helm("upgrade", "--set=upgradeChecks=false"))
	r.awaitPolicy(false)
	harness.Succeeded(t, r.helm("upgrade", "--set=upgradeChecks=false,admissionPolicy.enabled=true"))
	r.awaitPolicy(true)

	// Kubernetes may spread the endpoints of the client service over several slices.
	r.Create(inGroup("discovery.k8s.io")+"/endpointslices", object{"addressType": "IPv4", "endpoints": []object{}, "metadata": object{
		"name": "second", "finalizers": []string{"kvorum.dev/test"},
		"labels": object{"kubernetes.io/service-name": "kvorum", "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io"},
	}})

	r.restartAll("first")
	r.mustSpare(2, 2)
	// The controller creates a missing pod and tries the deletion in one step, before any cache has the new pod.
	for range 20 {
		r.Delete(core + "/pods/" + voter(0) + "?gracePeriodSeconds=0")
		harness.Await(t, "a new pod", func() error { return r.Call("GET", core+"/pods/"+voter(0), nil, nil) })
		r.mustSpare(2, 2)
	}
	r.start(0)
	r.finish(2)

	// During the update, an operator deletes a voter.
	r.Delete(core + "/pods/" + voter(0))
	r.mustSpare(1, 2)
	r.start(2)
	r.mustSpare(1, 3) // a terminating pod counts until its probe fails
	r.finish(0)
	r.start(0)
	r.finish(1)
	r.start(1)

	// An update that repairs all voters is not held up.
	for ordinal := range 3 {
		r.setReady(ordinal, "False")
	}
	r.restartAll("second")
	r.finish(2)
}

func TestAnInstallationOfAnEarlierReleaseCanBeUpgraded(t *testing.T) {
	last := harness.MustRun(t, "sed", "-n", "s/^commit=//p", harness.Root()+"/interop/build-release")
	t.Run("the last one", func(t *testing.T) { upgradeFrom(t, strings.TrimSpace(last), true) })
	t.Run("0.3.0, whose voters may be in two zones", func(t *testing.T) { upgradeFrom(t, "786c2581", false) })
}

func upgradeFrom(t *testing.T, commit string, hasThreeZones bool) {
	r := withoutContainers(t)
	released := t.TempDir()
	sh(t, `git -C "$1" archive "$3" dist/chart | tar -x -C "$2"`, harness.Root(), released, commit)
	harness.Succeeded(t, helm(t, r.Kubeconfig, "install", "kvorum", released+"/dist/chart", "--set=spread.zones=required"))
	r.start(0, 1, 2)

	harness.Succeeded(t, r.helm("upgrade", "--reuse-values", "--set=podLabels.update=first"))
	for _, ordinal := range []int{2, 1, 0} {
		r.finish(ordinal)
		r.start(ordinal)
	}
	harness.Succeeded(t, r.helm("upgrade", "--reuse-values", "--set=admissionPolicy.enabled=true"))
	if manifest := harness.Succeeded(t, helm(t, r.Kubeconfig, "get", "manifest", "kvorum")); strings.Contains(manifest, "minDomains") != hasThreeZones {
		t.Error("the upgrade has changed how many zones the voters need")
	}
}

func TestWithRequiredZonesNoZoneGetsAMajority(t *testing.T) {
	r := withoutContainers(t)
	kube.Launch(t, "kube-scheduler", "--kubeconfig="+r.Kubeconfig, "--secure-port=0", "--leader-elect=false")
	addZone := func(zone string) {
		r.Create("/api/v1/nodes", object{
			"metadata": object{"name": zone, "labels": object{"topology.kubernetes.io/zone": zone}},
			"status":   object{"allocatable": object{"pods": "10", "cpu": "10", "memory": "10Gi"}},
		})
	}
	awaitZones := func(want ...string) {
		t.Helper()
		harness.Await(t, "the scheduler", func() error {
			var zones []string
			for _, pod := range list[podState](r.apiServer, core+"/pods") {
				if len(pod.Status.Conditions) == 0 {
					return errors.New("it has not seen " + pod.Metadata.Name)
				}
				zones = append(zones, pod.Spec.NodeName)
			}
			if slices.Sort(zones); !slices.Equal(zones, want) {
				return fmt.Errorf("the pods are in %q", zones)
			}
			return nil
		})
	}
	addZone("a")
	addZone("b")
	// Pods of the chart's template, without the volumes, which nothing here would bind.
	var set struct {
		Spec struct {
			Template struct{ Metadata, Spec object }
		}
	}
	text := helm(t, os.DevNull, "template", "kvorum", chartDir(), "--show-only=templates/statefulset.yaml", "--set=spread.zones=required,tolerations[0].operator=Exists")
	harness.Must(t, yaml.Unmarshal([]byte(harness.Succeeded(t, text)), &set))
	pod := set.Spec.Template
	pod.Spec["volumes"] = append(pod.Spec["volumes"].([]any), object{"name": "data", "emptyDir": object{}})
	for ordinal := range 3 {
		pod.Metadata["name"] = voter(ordinal)
		r.Create(core+"/pods", object{"metadata": pod.Metadata, "spec": pod.Spec})
	}

	awaitZones("", "a", "b")
	addZone("c")
	awaitZones("a", "b", "c")
}
