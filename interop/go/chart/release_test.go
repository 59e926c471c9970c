package chart

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"kvorum.dev/interop/harness"
)

// release is the chart in a Kubernetes of its own. Its methods are an operator's actions.
type release struct {
	*node
	t         *testing.T
	name      string
	ca        *authority
	clientTLS *tls.Config // nil without TLS
	began     time.Time
}

func withRelease(t *testing.T, name string, test func(*release)) {
	isolated(t, func() {
		r := &release{node: startNode(startAPIServer(t)), t: t, name: name, ca: newAuthority(t), began: time.Now()}
		defer r.stop()
		test(r)
	})
}

func (r *release) step(what string) {
	fmt.Printf("%s: %3.0f s: %s\n", r.t.Name(), time.Since(r.began).Seconds(), what)
}

// install also does the work of cert-manager.
func (r *release) install(values string) {
	harness.Succeeded(r.t, helm(r.t, r.api.Kubeconfig, "install", r.name, chartDir(), "--set", values,
		"--set", fmt.Sprintf("clusterDomain=%s,minReadySeconds=%.0f", clusterDomain, dnsCacheTime.Seconds())))
	for _, certificate := range list[struct{ Spec certificateSpec }](r.api, inGroup("cert-manager.io")+"/certificates") {
		r.createSecret(certificate.Spec)
	}
}

func (r *release) createSecret(spec certificateSpec) {
	r.api.Create(core+"/secrets", object{"metadata": object{"name": spec.SecretName}, "type": "kubernetes.io/tls", "data": r.ca.issue(spec)})
}

func (r *release) upgrade(values string) harness.Outcome {
	return helm(r.t, r.api.Kubeconfig, "upgrade", r.name, chartDir(), "--reuse-values", "--set", values)
}

type statefulSet struct {
	Metadata metadata
	Status   struct{ ObservedGeneration, UpdatedReplicas, ReadyReplicas, AvailableReplicas int }
}

func (r *release) statefulSet() statefulSet {
	return list[statefulSet](r.api, inGroup("apps")+"/statefulsets")[0]
}

func (r *release) podName(ordinal int) string {
	return r.statefulSet().Metadata.Name + "-" + strconv.Itoa(ordinal)
}

func (r *release) pod(ordinal int) *pod { return r.pods[r.podName(ordinal)] }

// deleteClaim takes effect when the pod is gone.
func (r *release) deleteClaim(ordinal int) {
	r.api.Delete(core + "/persistentvolumeclaims/data-" + r.podName(ordinal))
}

// loseVolume kills a pod at the next sync. Its successor gets an empty volume.
func (r *release) loseVolume(ordinal int) {
	r.deleteClaim(ordinal)
	r.api.Delete(r.pod(ordinal).path() + "?gracePeriodSeconds=0")
}

// await runs the node until the condition has no objection.
func (r *release) await(what string, objection func() error) {
	r.t.Helper()
	harness.Await(r.t, what, func() error {
		r.sync()
		return objection()
	})
}

func (r *release) awaitTrue(what string, condition func() bool) {
	r.t.Helper()
	r.await(what, func() error {
		if condition() {
			return nil
		}
		return errors.New("the condition is false")
	})
}

// awaitRollout waits for so many current and ready pods. Exactly these must be the voters, whose IDs it returns.
func (r *release) awaitRollout(replicas int) []uint64 {
	r.t.Helper()
	r.await("the rollout", func() error {
		for name, p := range r.pods {
			if !p.ready {
				return fmt.Errorf("%s is not ready", name)
			}
		}
		set := r.statefulSet()
		if s := set.Status; len(r.pods) != replicas || s.ObservedGeneration != set.Metadata.Generation ||
			s.UpdatedReplicas != replicas || s.ReadyReplicas != replicas {
			return fmt.Errorf("%d pods, %+v", len(r.pods), s)
		}
		return nil
	})
	return r.voters(replicas)
}

// voters returns the member IDs by ordinal, and requires that each pod is a voter.
func (r *release) voters(replicas int) []uint64 {
	r.t.Helper()
	client := r.connect(r.pod(0).host())
	defer client.Close()
	response, err := client.MemberList(r.context())
	harness.Must(r.t, err)
	byName := map[string]uint64{}
	for _, member := range response.Members {
		if !member.IsLearner {
			byName[member.Name] = member.ID
		}
	}
	var ids []uint64
	for ordinal := range replicas {
		ids = append(ids, byName[r.podName(ordinal)])
	}
	if len(response.Members) != replicas || slices.Contains(ids, 0) {
		r.t.Fatalf("want %d voters, got %v", replicas, response.Members)
	}
	return ids
}

func (r *release) context() context.Context {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	r.t.Cleanup(cancel)
	return ctx
}

func (r *release) clientConfig(host string) clientv3.Config {
	return clientv3.Config{Endpoints: []string{host + ":2379"}, TLS: r.clientTLS, Logger: zap.NewNop()}
}

func (r *release) connect(host string) *clientv3.Client {
	client, err := clientv3.New(r.clientConfig(host))
	harness.Must(r.t, err)
	return client
}
