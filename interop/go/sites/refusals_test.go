package sites

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

const root = "--user=root:secret"

var strangers = []struct {
	login           []string
	why, user, code string // what etcdctl prints, and what the audit log has
}{
	{[]string{"--user=alice:secret"}, "permission denied", "alice", "PermissionDenied"},
	{[]string{"--user=root:wrong"}, "authentication failed", "", "InvalidArgument"},
	{nil, "user name is empty", "", "InvalidArgument"},
}

// enableAuth gives alice all keys, but not the root role.
func (c *cluster) enableAuth() {
	for _, line := range []string{
		"user add root:secret", "user grant-role root root", "user add alice:secret", "role add writer",
		"role grant-permission writer readwrite --from-key a", "user grant-role alice writer", "auth enable",
	} {
		c.etcdctl(c.a[:1], strings.Fields(line)...)
	}
	c.login = []string{root}
}

func (c *cluster) mustRefuseStrangers(at site, words ...string) {
	c.t.Helper()
	for _, stranger := range strangers {
		c.login = stranger.login
		c.mustRefuse(at, stranger.why, words...)
		c.awaitAudit(auditLine{stranger.user, words[0], stranger.code}, stranger.why)
	}
	c.login = []string{root}
}

type auditLine struct{ User, Action, Code string }

func (c *cluster) awaitAudit(want auditLine, why string) {
	c.t.Helper()
	harness.Await(c.t, fmt.Sprintf("%+v in an audit log", want), func() error {
		var seen []string
		for _, file := range harness.Glob(c.t, filepath.Join(c.dir, "*.audit")) {
			text, err := os.ReadFile(file)
			harness.Must(c.t, err)
			if strings.Contains(string(text), "secret") {
				c.t.Fatalf("%s has a password:\n%s", file, text)
			}
			for line := range strings.Lines(string(text)) {
				var got auditLine
				if strings.Contains(line, "ClusterCommands/Run") && json.Unmarshal([]byte(line), &got) == nil {
					if seen = append(seen, line); got == want && strings.Contains(line, why) {
						return nil
					}
				}
			}
		}
		return fmt.Errorf("they have\n%s", seen)
	})
}

// commands are all three. The first two would succeed for root.
func (c *cluster) commands() [][]string {
	snapshot := filepath.Join(c.dir, "own.db")
	c.etcdctl(c.a[:1], "snapshot", "save", snapshot)
	return [][]string{{"switchover"}, {"restore", "--snapshot=" + snapshot}, {"recover"}}
}

func TestOnlyRootMayGiveACommand(t *testing.T) {
	c := start(t, 1, allowed)
	c.enableAuth()
	c.put(c.a, "key", "1")
	c.mustNotChange(func() {
		for _, words := range c.commands() {
			c.mustRefuseStrangers(c.all, words...)
		}
	})

	survivor, lost := c.all[:1], c.all[1:]
	recoverAsRoot := func() {
		c.awaitPlan("recover")
		setAside, _ := filepath.Glob(filepath.Join(survivor[0].Dir, "set-aside", "*"))
		c.mustRefuseStrangers(survivor, "recover")
		if now, _ := filepath.Glob(filepath.Join(survivor[0].Dir, "set-aside", "*")); !slices.Equal(now, setAside) {
			t.Fatalf("a refused command has set %s aside", now)
		}
		if plan := c.carryOut("recover"); strings.Contains(plan, "has begun earlier") {
			t.Fatal("a refused command has begun the work")
		}
		c.awaitRoles(survivor, nil)
		c.mustHave(survivor, "key", "1")
		c.launch(lost...)
		c.awaitRoles(c.a, c.b)
	}
	kill(lost...)
	recoverAsRoot()
	c.awaitAudit(auditLine{"root", "recover", "OK"}, "")

	// A member that starts without a quorum opens its client port only for these commands.
	kill(c.all...)
	c.launch(survivor...)
	recoverAsRoot()
	c.mustHave(c.all, "key", "1")
}

func TestNobodyMayGiveACommandWithoutTheFlag(t *testing.T) {
	c := start(t, 1)
	c.put(c.a, "key", "1")
	refuseAll := func() {
		for _, words := range c.commands() {
			c.mustRefuse(c.all, allowed, words...)
			c.awaitAudit(auditLine{"", words[0], "FailedPrecondition"}, allowed)
		}
	}
	c.mustNotChange(refuseAll)
	c.enableAuth()
	c.mustNotChange(refuseAll)

	// One member's flag does not speak for the others.
	c.a[0].Terminate(t)
	c.a[0].Flags = append(c.a[0].Flags, allowed)
	c.launch(c.a[0])
	c.awaitRoles(c.a, c.b)
	c.mustNotChange(func() {
		for _, words := range c.commands() {
			c.mustRefuse(c.a[:1], "lacks "+allowed, words...)
		}
	})

	c.mustNotChange(func() {
		kill(c.a[:2]...)
		c.mustRefuse(c.all, allowed, "recover")
		c.launch(c.a[:2]...)
		c.awaitRoles(c.a, c.b)
	})
}

func TestCommandsAreRefusedBesideEtcd(t *testing.T) {
	c := start(t, 0, allowed)
	c.put(c.a, "key", "1")
	c.moveToEtcd(c.a[2])
	c.awaitRoles(c.a, nil)
	c.mustNotChange(func() {
		for _, words := range c.commands() {
			c.mustRefuse(c.a, "runs etcd", words...)
			c.mustRefuse(c.a[:2], "runs etcd", words...)
		}
	})
}
