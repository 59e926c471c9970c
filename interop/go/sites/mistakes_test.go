package sites

import (
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func mustContain(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("%q is missing in:\n%s", part, text)
		}
	}
}

func TestAWrongRestoreIsUndoneFromTheDataThatWasSetAside(t *testing.T) {
	c := start(t, 0, allowed)
	moment := c.awaitBackup("key", "1")
	c.put(c.a, "key", "2")
	c.mustHave(c.a, "key", "2")
	c.carryOut("restore", moment)
	c.mustHave(c.a, "key", "1")

	kept := harness.Glob(t, filepath.Join(c.a[1].Dir, "set-aside", "*", "member", "snap", "db"))
	mustContain(t, c.carryOut("restore", "--snapshot="+kept[0], "--skip-hash-check"), " at revision 3")

	c.awaitRoles(c.a, nil)
	c.mustHave(c.a, "key", "2")
}

func TestARestoreThatChangesWhoMayLogInNeedsAFlag(t *testing.T) {
	c := startWithVoters(t, 1, 0, allowed)
	open := c.awaitBackup("key", "1")
	c.enableAuth()
	formerPassword := filepath.Join(c.dir, "former.db")
	c.etcdctl(c.a, "snapshot", "save", formerPassword)
	harness.Succeeded(t, harness.Run(commandLimit, "present\n", nil,
		c.commandLine(harness.Tool("etcdctl"), c.a, "user", "passwd", "root", "--interactive=false")...))
	c.login = []string{"--user=root:present"}

	c.mustNotChange(func() {
		c.mustRefuse(c.a, "would refuse your credentials", "restore", "--snapshot="+formerPassword)
		c.mustRefuse(c.a, "authentication off", "restore", open)
	})

	mustContain(t, c.carryOut("restore", open, "--accept-auth-change"), "Authentication is off afterwards", "alice, root")
	c.login = nil
	c.mustRefuse(c.a, "Add --user root", "restore", "--snapshot="+formerPassword)
}

func TestASurvivorThatHasMissedARestoreContinuesItsTimeline(t *testing.T) {
	c := start(t, 0, allowed)
	restored, survivor := c.a[:2], c.a[2:]
	moment := c.awaitBackup("good", "1")
	c.awaitBackup("bad", "1")
	kill(survivor...)
	c.awaitPlan("restore", moment)
	c.carryOut("restore", moment)
	c.awaitBackup("later", "1")
	kill(restored...)
	c.launch(survivor...)

	var timeline string
	harness.Await(t, "the refusal of the recovery", func() error {
		_, advice, found := strings.Cut(c.command(survivor, "recover", "--yes").Stderr, "recover --history ")
		if timeline, _, _ = strings.Cut(advice, "`"); !found {
			return io.ErrNoProgress
		}
		return nil
	})
	c.carryOut("recover", "--history="+timeline)
	c.launch(restored...)

	c.awaitRoles(c.a, nil)
	c.mustHave(c.a, "good", "1", "later", "1")
}

func TestAMemberWithoutTheFlagIsReportedBeforehandAndFencedAfterwards(t *testing.T) {
	c := start(t, 0, allowed)
	survivor, odd := c.a[:1], c.a[2]
	doctor := func() string {
		o := harness.Run(commandLimit, "", nil, c.commandLine(harness.SubjectTool("etcdctl"), survivor, "doctor")...)
		return strings.Join(strings.Fields(o.Stdout), " ")
	}
	odd.Terminate(t)
	odd.Flags = slices.DeleteFunc(odd.Flags, func(flag string) bool { return flag == allowed })
	c.launch(odd)
	c.awaitRoles(c.a, nil)
	mustContain(t, doctor(), "recovery-at-risk", "Member a3: --self-heal or --cluster-commands is missing")

	kill(c.a[1:]...)
	c.awaitPlan("recover")
	mustContain(t, c.carryOut("recover"), "Member a3: --self-heal or --cluster-commands is missing")
	c.launch(odd)

	harness.Must(t, odd.Process().AwaitLog(`"state":"fenced"`, commandLimit))
	harness.Await(t, "doctor reports the fence", func() error {
		if !strings.Contains(doctor(), "Member a3 runs, but does not serve. Its state is fenced") {
			return io.ErrNoProgress
		}
		return nil
	})
	answer, err := c.web.Get(url(survivor[0]) + "/readyz?verbose")
	harness.Must(t, err)
	defer answer.Body.Close()
	page, err := io.ReadAll(answer.Body)
	harness.Must(t, err)
	mustContain(t, string(page), "state: running")
}
