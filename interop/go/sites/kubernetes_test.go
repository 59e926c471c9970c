package sites

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const configMaps = "/api/v1/namespaces/default/configmaps"

func TestKubernetesOutlivesTheLossOfASite(t *testing.T) {
	c := start(t, 3, allowed)
	api := kube.Start(t, kube.Options{Etcd: urls(c.all), EtcdTLS: c.files})
	o := &objects{t: t, api: api, created: map[string]metadata{}}
	o.awaitCreated("first")

	o.createDuring("out", func() { c.carryOut("switchover") })
	c.awaitRoles(c.b, c.a)
	o.awaitListed()

	for _, m := range c.a {
		c.keys(m) // a linearizable read, so the replica has every object
	}
	kill(c.b...)
	c.awaitPlan("recover")
	c.carryOut("recover")
	c.awaitRoles(c.a, nil)
	o.awaitCreated("recovered")
	o.awaitListed()
	c.launch(c.b...)
	c.awaitRoles(c.a, c.b)

	// The roles now contradict every member's flags.
	o.createDuring("back", func() { c.carryOut("switchover") })
	c.awaitRoles(c.b, c.a)
	kill(c.all...)
	c.launch(c.all...)
	c.awaitRoles(c.b, c.a)
	o.awaitCreated("restarted")
	o.awaitListed()

	o.createDuring("home", func() { c.carryOut("switchover") })
	c.awaitRoles(c.a, c.b)
	o.awaitListed()

	c.awaitBackup("mark", "before")
	moment, kept := time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), maps.Clone(o.created)
	c.awaitBackup("mark", "after")
	o.awaitCreated("undone")
	api.Delete(configMaps + "/first")
	c.awaitBackup("mark", "last")
	c.carryOut("restore", "--time="+moment)
	c.awaitRoles(c.a, c.b)
	o.created = kept
	o.awaitListed()
	o.awaitCreated("restored")
	o.awaitListed()

	api.Process.Signal(syscall.SIGKILL)
	api.Process.AwaitExit(commandLimit)
	c.checkTheWayBackToEtcd()
	o.api = kube.Start(t, kube.Options{Etcd: urls(c.a), EtcdTLS: c.files})
	o.awaitCreated("on-etcd")
	o.awaitListed()
}

// checkTheWayBackToEtcd removes the read replicas first, as the manual says.
func (c *cluster) checkTheWayBackToEtcd() {
	list, err := c.members(c.a[0])
	harness.Must(c.t, err)
	kill(c.b...)
	for _, member := range list.Members {
		if member.IsLearner {
			c.etcdctl(c.a, "member", "remove", strconv.FormatUint(member.ID, 16))
		}
	}
	// The API server's leases would expire between the two reads.
	var leases struct{ Leases []struct{ ID int64 } }
	c.decode(&leases, c.a, "lease", "list")
	for _, lease := range leases.Leases {
		c.run(c.a, "lease", "revoke", strconv.FormatInt(lease.ID, 16)) // it may have expired
	}
	before := c.keys(c.a[0])
	c.moveToEtcd(c.a...)
	c.awaitRoles(c.a, nil)
	for _, m := range c.a {
		if c.keys(m) != before {
			c.t.Fatalf("etcd serves other keys from the directory of %s", m.Name)
		}
	}
}

type metadata struct{ Name, UID, ResourceVersion string }

// objects are the ConfigMaps that the API server must have.
type objects struct {
	t       *testing.T
	api     *kube.APIServer
	created map[string]metadata
}

// create repeats a failed request, which may have taken effect.
func (o *objects) create(name string) error {
	var object struct{ Metadata metadata }
	err := o.api.Call("POST", configMaps, kube.Object{"metadata": kube.Object{"name": name}}, &object)
	if status, ok := err.(*kube.StatusError); ok && status.Code == 409 {
		err = o.api.Call("GET", configMaps+"/"+name, nil, &object)
	}
	if err == nil {
		o.created[name] = object.Metadata
	}
	return err
}

func (o *objects) awaitCreated(name string) {
	o.t.Helper()
	harness.Await(o.t, "the creation of "+name, func() error { return o.create(name) })
}

func (o *objects) createDuring(prefix string, action func()) {
	ctx, cancel := context.WithCancel(o.t.Context())
	defer cancel()
	count, failures, open := 0, 0, make(chan string, 1)
	go func() {
		name := prefix + "-0"
		for pace := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-pace {
			if o.create(name) == nil {
				count++
				name = fmt.Sprintf("%s-%d", prefix, count)
			} else {
				failures++
			}
		}
		open <- name
	}()
	action()
	cancel()
	o.awaitCreated(<-open)
	o.t.Logf("meanwhile, %d objects were created, and %d requests failed", count, failures)
	if count == 0 {
		o.t.Fatal("the API server did not write")
	}
}

// awaitListed waits until a consistent list and the API server's cache have exactly these objects.
func (o *objects) awaitListed() {
	o.t.Helper()
	for _, query := range []string{"", "?resourceVersion=0"} {
		harness.Await(o.t, "the list "+configMaps+query, func() error {
			var list struct{ Items []struct{ Metadata metadata } }
			if err := o.api.Call("GET", configMaps+query, nil, &list); err != nil {
				return err
			}
			listed := map[string]metadata{}
			for _, item := range list.Items {
				listed[item.Metadata.Name] = item.Metadata
			}
			if !maps.Equal(listed, o.created) {
				return fmt.Errorf("it has\n%v, not\n%v", listed, o.created)
			}
			return nil
		})
	}
}
