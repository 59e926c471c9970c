package sites

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestWipedVotersGetTheDataOfAReplica(t *testing.T) {
	c := start(t, 1, allowed)
	c.put(c.a, "key", "1")
	c.mustHave(c.b, "key", "1")
	kill(c.a...)
	for _, m := range c.a {
		harness.Must(t, os.RemoveAll(m.Dir))
	}
	c.launch(c.a...)
	for _, m := range c.a {
		harness.Must(t, m.Process().AwaitLog(`"waiting"`, commandLimit))
	}
	c.awaitPlan("recover", "--ignore-backup")
	c.carryOut("recover", "--ignore-backup")
	c.awaitRoles(c.a, c.b)
	c.mustHave(c.all, "key", "1")
}

func TestASingleSurvivorAsksForTheLostMembers(t *testing.T) {
	c := start(t, 0, allowed)
	survivor, lost := c.a[:1], c.a[1:]
	c.awaitBackup("key", "1")
	kill(lost...)
	c.awaitPlan("recover")
	if output := c.carryOut("recover"); !strings.Contains(output, "Start the lost members") {
		t.Error("the recovery names no next step")
	}
	doctor := c.commandLine(harness.SubjectTool("etcdctl"), survivor, "doctor")
	if o := harness.Run(commandLimit, "", nil, doctor...); !strings.Contains(o.Stdout, "WARNING member-alone") {
		t.Errorf("doctor prints:\n%s%s", o.Stdout, o.Stderr)
	}
	c.launch(lost...)
	c.awaitRoles(c.a, nil)
	c.mustHave(c.all, "key", "1")
}

func TestTheFirstVotersReturnAsReplicasAfterARecovery(t *testing.T) {
	c := start(t, 3, allowed)
	c.put(c.a, "key", "1")
	c.mustHave(c.b, "key", "1")
	c.mustRefuse(c.all, "needs no recovery", "recover")
	kill(c.a...)
	c.awaitPlan("recover")
	c.carryOut("recover")
	c.put(c.b, "key", "2")
	c.launch(c.a...) // they are a majority of the old cluster, and have no --read-replica
	c.awaitRoles(c.b, c.a)
	c.mustHave(c.all, "key", "2")
}

func TestARepeatedSwitchoverDoesNotSwitchBack(t *testing.T) {
	c := start(t, 3, allowed)
	c.put(c.a, "key", "1")
	interrupt := func() {
		commandLine := c.clusterCommandLine(c.all, "switchover", "--yes")
		etcdctl := harness.Launch(t, commandLine, nil, filepath.Join(t.TempDir(), "log"))
		harness.Must(t, etcdctl.AwaitLog("waiting for", commandLimit))
		etcdctl.Signal(syscall.SIGKILL)
		if etcdctl.Status() != 128+int(syscall.SIGKILL) {
			t.Fatalf("etcdctl has ended by itself:\n%s", etcdctl.Output())
		}
	}
	repeat := func() {
		mustContain(t, c.carryOut("switchover"), "has begun earlier", "and not a second run")
	}

	interrupt()
	repeat()
	c.awaitRoles(c.b, c.a)

	// The members finish the work alone, and the operator has not heard so.
	interrupt()
	c.awaitRoles(c.a, c.b)
	c.mustNotChange(repeat)
	c.mustHave(c.all, "key", "1")
}

// The last voter of a site can apply its own removal before the answer to its request arrives.
func TestOneVoterAndOneReplicaSwitchBackAndForth(t *testing.T) {
	c := startWithVoters(t, 1, 1, allowed)
	c.put(c.a, "key", "1")
	for range 2 {
		c.carryOut("switchover")
		c.awaitRoles(c.b, c.a)
		c.carryOut("switchover")
		c.awaitRoles(c.a, c.b)
	}
	c.mustHave(c.all, "key", "1")
}
