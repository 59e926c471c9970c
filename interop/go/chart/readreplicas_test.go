package chart

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"kvorum.dev/interop/harness"
	"sigs.k8s.io/yaml"
)

// rendered is the part of the chart's objects that the tests of read replicas look at.
type rendered struct {
	Kind     string
	Metadata metadata
	Spec     struct {
		Replicas int
		Template manifest
		Selector object
		DNSNames []string
		Ingress  []struct {
			From []struct {
				PodSelector struct{ MatchLabels map[string]string }
			}
		}
	}
}

// renderAll returns the objects by kind and name.
func renderAll(t *testing.T, flags ...string) map[string]rendered {
	objects := map[string]rendered{}
	for text := range strings.SplitSeq(harness.Succeeded(t, template(t, flags...)), "\n---\n") {
		var o rendered
		harness.Must(t, yaml.Unmarshal([]byte(text), &o))
		objects[o.Kind+"/"+o.Metadata.Name] = o
	}
	return objects
}

func TestOnlyTheFirstCountOfReadReplicasChangesTheVoters(t *testing.T) {
	if text := harness.Succeeded(t, template(t, allValues)); strings.Contains(text, "-replica") || strings.Contains(text, "learners") {
		t.Errorf("without a count, the chart has read replicas:\n%s", text)
	}
	voters := func(count string) string {
		return harness.Succeeded(t, template(t, "--set=readReplicas="+count, "--show-only=templates/statefulset.yaml"))
	}
	if voters("0") != voters("15") || !strings.Contains(voters("0"), "--max-learners=16") {
		t.Errorf("with 0:\n%s\nwith 15:\n%s", voters("0"), voters("15"))
	}
}

func TestOnlyVotersGetALeaderPriority(t *testing.T) {
	const flag = "--leader-priority=-$(POD_INDEX)"
	objects := renderAll(t, "--set=readReplicas=2", "--set=extraArgs={"+flag+"}")
	for name, wanted := range map[string]bool{"kvorum": true, "kvorum-replica": false} {
		flags := objects["StatefulSet/"+name].Spec.Template.Spec.Containers[0].Args
		if slices.Contains(flags, flag) != wanted {
			t.Errorf("%s has the flags %v", name, flags)
		}
	}
}

func TestReadReplicasHaveTheirOwnServiceAndMayReachTheVoters(t *testing.T) {
	objects := renderAll(t, allValues, "--set=readReplicas=2")
	set := objects["StatefulSet/kvorum-replica"].Spec
	flags := set.Template.Spec.Containers[0].Args
	if set.Replicas != 2 || !slices.Contains(flags, "--read-replica") || !slices.Contains(flags, "--max-learners=16") ||
		slices.Contains(flags, "--backup-auto-restore") {
		t.Errorf("%d read replicas with %v", set.Replicas, flags)
	}
	for _, name := range []string{"kvorum", "kvorum-replica"} {
		labels := objects["StatefulSet/"+name].Spec.Template.Metadata.Labels
		for _, service := range []string{"kvorum", "kvorum-replica"} {
			selects := true
			for key, value := range objects["Service/"+service].Spec.Selector {
				selects = selects && labels[key] == value
			}
			if selects != (service == name) {
				t.Errorf("the service %s selects the pods of %s: %v", service, name, selects)
			}
		}
		from := objects["NetworkPolicy/"+name].Spec.Ingress[0].From
		if len(from) != 2 || maps.Equal(from[0].PodSelector.MatchLabels, from[1].PodSelector.MatchLabels) {
			t.Errorf("the peer port of %s is open to %v", name, from)
		}
	}
	names := objects["Certificate/kvorum-client"].Spec.DNSNames
	if !slices.Contains(names, "kvorum-replica") || !slices.Contains(names, "*.kvorum-replica-members.default.svc.cluster.local") {
		t.Errorf("the client certificate has the names %v", names)
	}
}

func TestReadReplicasScaleUpAndDown(t *testing.T) {
	withRelease(t, "kvorum", func(r *release) {
		r.clientTLS = r.ca.clientConfig()
		r.install("replicas=1,readReplicas=1,tls.client.issuerRef.name=ca,tls.peer.issuerRef.name=ca")
		r.awaitReadReplicas(1)
		r.pod(0).run("etcdctl", "put", "greeting", "hello")
		r.beforeTermination = func(p *pod) {
			if p.Metadata.Name != "kvorum-replica-1" {
				t.Fatalf("scaling restarts %s", p.Metadata.Name)
			}
		}

		r.step("scaling to 2")
		harness.Succeeded(t, r.upgrade("readReplicas=2"))
		last := r.awaitReadReplicas(2)["kvorum-replica-1"]
		if got := r.pods[last.Name].run("etcdctl", "get", "greeting"); got != "greeting\nhello\n" {
			t.Fatalf("the new replica reads %q", got)
		}

		r.step("scaling to 1")
		refused(t, r.upgrade("readReplicas=1"), "etcdctl member remove")
		r.pods[last.Name].mayExit = true
		r.pod(0).run("etcdctl", "member", "remove", strconv.FormatUint(last.ID, 16))
		r.awaitTrue("the exit", func() bool { return !r.pods[last.Name].ready })
		harness.Succeeded(t, r.upgrade("readReplicas=1"))
		r.awaitReadReplicas(1)
	})
}

// awaitReadReplicas waits for one voter and so many read replicas, and returns the latter as their service lists them.
func (r *release) awaitReadReplicas(count int) map[string]*pb.Member {
	r.await("the read replicas", func() error {
		for name, p := range r.pods {
			if !p.ready {
				return fmt.Errorf("%s is not ready", name)
			}
		}
		if len(r.pods) != 1+count || len((*r.names.records.Load())["kvorum-replica."+serviceDomain+"."]) != count {
			return fmt.Errorf("%d pods, and the records %v", len(r.pods), r.names.records.Load())
		}
		return nil
	})
	client := r.connect("kvorum-replica." + serviceDomain)
	defer client.Close()
	response, err := client.MemberList(r.context())
	harness.Must(r.t, err)
	learners := map[string]*pb.Member{}
	for _, member := range response.Members {
		if member.IsLearner {
			learners[member.Name] = member
		}
	}
	if len(response.Members) != 1+count || len(learners) != count {
		r.t.Fatalf("want %d read replicas, got %v", count, response.Members)
	}
	return learners
}
