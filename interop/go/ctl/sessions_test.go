package ctl

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// session is an etcdctl that runs beside other commands.
type session struct {
	x      *target
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	stdout *output
	stderr *output
	masks  []mask
}

// output collects what a process writes while others read it.
type output struct {
	mutex  sync.Mutex
	buffer bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.buffer.Write(p)
}

func (o *output) String() string {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.buffer.String()
}

func (x *target) start(t *testing.T, s step) *session {
	t.Helper()
	line := x.commandLine(s)
	cmd := exec.Command(line[0], line[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.WaitDelay = 5 * time.Second
	cmd.Env = append(cmd.Environ(), s.env...)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	run := &session{x: x, cmd: cmd, stdin: stdin, stdout: &output{}, stderr: &output{}, masks: s.mask}
	cmd.Stdout, cmd.Stderr = run.stdout, run.stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	return run
}

func (s *session) await(t *testing.T, text string) {
	t.Helper()
	for deadline := time.Now().Add(commandTimeout); !strings.Contains(s.stdout.String(), text); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%v on %s never printed %q:\n%s%s", s.cmd.Args[1:], s.x.name, text, s.stdout, s.stderr)
		}
	}
}

// end interrupts the command, unless it ends by itself, and shows its outcome.
func (s *session) end(interrupt bool) harness.Outcome {
	if interrupt {
		_ = s.cmd.Process.Signal(syscall.SIGINT)
	} else {
		_ = s.stdin.Close()
	}
	timer := time.AfterFunc(commandTimeout, func() { _ = s.cmd.Process.Kill() })
	_ = s.cmd.Wait()
	timer.Stop()
	status := s.cmd.ProcessState.ExitCode()
	return s.x.masked(harness.Outcome{Stdout: s.stdout.String(), Stderr: s.stderr.String(), Status: status}, s.masks)
}

// watching is a watch from a revision, on both servers: once it has shown all
// of the past, steps make events that it shows one revision at a time.
type watching struct {
	line  string
	input string // lines typed into an interactive watch
	env   []string
}

// shown is how the output shows a value, at the end of its event.
func (w watching) shown(value string) string {
	switch {
	case strings.Contains(w.line, "show.sh"):
		return "ETCD_WATCH_VALUE=" + strconv.Quote(value)
	case strings.Contains(w.line, "json"):
		return base64.StdEncoding.EncodeToString([]byte(value))
	case strings.Contains(w.line, "fields"):
		return strconv.Quote(value) + "\n\"Lease\" : 0"
	case strings.Contains(w.line, "--hex"):
		var b strings.Builder
		for _, c := range []byte(value) {
			fmt.Fprintf(&b, `\x%02x`, c)
		}
		return b.String()
	default:
		return value
	}
}

func (b *pairs) watch(w watching, first string, do []step, last string) {
	b.t.Helper()
	runs := make([]*session, len(b.all))
	for i, side := range b.all {
		runs[i] = side.start(b.t, step{args: words(w.line), env: w.env})
		if _, err := io.WriteString(runs[i].stdin, w.input); err != nil {
			b.t.Fatal(err)
		}
	}
	for _, run := range runs {
		run.await(b.t, w.shown(first))
	}
	b.run(do...)
	outcomes := make([]harness.Outcome, len(b.all))
	for i, run := range runs {
		run.await(b.t, w.shown(last))
		outcomes[i] = run.end(true)
	}
	b.compare(w.line, outcomes)
}

func TestWatchesFromARevision(t *testing.T) {
	b := startPairs(t)
	b.writeFile("show.sh", "env | grep ETCD_WATCH_ | sort\n")
	put := func(key, value string) step { return ctl("put " + key + " " + value) }
	b.run(put("w/a", "1"), put("w/b", "2"), ctl("del w/a"), put("x", "3"), put("w/c", "4")) // revisions 2 to 6
	for i, w := range []watching{
		{line: "watch w/ --prefix --rev 2 -- sh $DIR/show.sh"}, // always runs: no other test has a command
		{line: "watch w/a --rev 2"},
		{line: "watch w/ --prefix --rev 2"},
		{line: "watch w/ --prefix --rev 2 --prev-kv"},
		{line: "watch w/a w/zz --rev 3"},
		{line: "watch w/ --prefix --rev 2 -w json"},
		{line: "watch w/ --prefix --rev 2 -w fields --prev-kv"},
		{line: "watch w/ --prefix --rev 2 -w protobuf"},
		{line: "watch '' --prefix --rev 1 --hex"},
		{line: "watch --prefix --rev 2", env: []string{"ETCDCTL_WATCH_KEY=w/"}},
		{line: "watch -i", input: "watch w/ --prefix --rev 2\n"},
		{line: "watch -i", input: "watch w/ w/zz --rev 4 --prev-kv\n\nnonsense\nwatch\njump w/\n"},
	} {
		if i > 0 && !b.isInSample(step{args: words(w.line), env: w.env, stdin: w.input}) {
			continue
		}
		first, last := fmt.Sprintf("first%d", i), fmt.Sprintf("last%d", i)
		b.run(put("w/a", first))
		b.watch(w, first, []step{
			put("w/b", "again"), ctl("txn").input("\nput w/t 1\ndel w/b\nput w/u 2\n\n\n"), put("w/a", last),
		}, last)
	}
}

// TestWatchesFromNow puts canaries until a watch without a start stands, and
// compares from a known key on.
func TestWatchesFromNow(t *testing.T) {
	b := startPairs(t)
	for _, side := range b.all {
		run := side.start(t, step{args: words("watch w/ --prefix --progress-notify")})
		for deadline := time.Now().Add(commandTimeout); run.stdout.String() == ""; {
			if time.Now().After(deadline) {
				t.Fatalf("%s: the watch shows nothing: %s", side.name, run.stderr)
			}
			side.run(ctl("put w/canary 1"))
		}
		side.run(ctl("put w/start 1"))
		side.run(ctl("put w/a 1"))
		side.run(ctl("del w/a"))
		side.run(ctl("put w/end 1"))
		run.await(t, "w/end\n1\n")
		o := run.end(true)
		from := strings.Index(o.Stdout, "PUT\nw/start")
		if want := "PUT\nw/start\n1\nPUT\nw/a\n1\nDELETE\nw/a\n\nPUT\nw/end\n1\n"; from < 0 || o.Stdout[from:] != want {
			t.Errorf("%s shows\n%s\ninstead of the canaries and\n%s", side.name, o.Stdout, want)
		}
	}
}

func TestProgressIsShownOnRequest(t *testing.T) {
	b := startPairs(t)
	b.run(ctl("put w/a 1"))
	outcomes := make([]harness.Outcome, len(b.all))
	for i, side := range b.all {
		run := side.start(t, step{args: words("watch -i")})
		io.WriteString(run.stdin, "watch w/ --prefix --rev 2\n")
		run.await(t, "w/a\n1\n")
		// A server says nothing while the watch is still catching up.
		for deadline := time.Now().Add(commandTimeout); !strings.Contains(run.stdout.String(), "progress notify: 2"); {
			if time.Now().After(deadline) {
				t.Fatalf("%s never showed progress:\n%s", side.name, run.stdout)
			}
			io.WriteString(run.stdin, "progress\n")
			time.Sleep(100 * time.Millisecond)
		}
		outcomes[i] = run.end(true)
		outcomes[i].Stdout = strings.Join(distinct(strings.Split(outcomes[i].Stdout, "\n")), "\n")
	}
	b.compare("watch -i, progress", outcomes)
}

func TestWatchesThatTheServerRefuses(t *testing.T) {
	b := startPairs(t)
	for range 6 {
		b.run(ctl("put k v"))
	}
	b.run(ctl("compaction 5 --physical"))
	b.run(ctl("watch k --rev 2"), ctl("watch k a"), ctl("watch k a --rev 6"), ctl("watch"),
		ctl("watch a b --prefix"), ctl("watch k --rev -1"), ctl("watch -i").input(""))
	for _, side := range b.all { // its input stays open: else the end of that races with the refusal
		run := side.start(t, ctl("watch -i"))
		fmt.Fprintln(run.stdin, "watch k --rev 2")
		harness.Await(t, "the refusal on "+side.name, func() error {
			if said := run.stderr.String(); !strings.Contains(said, "watch was canceled (etcdserver: mvcc: required revision has been compacted)") {
				return fmt.Errorf("it says %q", said)
			}
			return nil
		})
		run.end(true)
	}
}

func TestAWatchOutlivesItsToken(t *testing.T) {
	b := startTools(t)
	b.run(ctl("put k before"), ctl("user add root:pw"), ctl("user grant-role root root"), ctl("auth enable"))
	for _, side := range b.all {
		watch := side.start(t, ctl("watch k --rev 1 --user root:pw"))
		watch.await(t, "before")
		side.member.Kill()
		side.member.Flags = []string{"--auth-token=jwt,sign-method=HS256,priv-key=doc.go"} // any file will do as a secret
		side.member.Start(t)
		side.start(t, ctl("put k after --user root:pw")).await(t, "OK")
		watch.await(t, "after")
	}
}

func TestATerminalIsToldHowFarLongWorkIs(t *testing.T) {
	ours := startTools(t).all[1]
	ours.atTerminal(t, ctl("check perf"), types(" of 9000", interrupt))
	if left := ours.start(t, ctl("get '' --from-key")).end(false); left.Stdout != "" || left.Stderr != "" {
		t.Errorf("its keys are left: %.200v", left)
	}
}

func TestCommandsUnderALockGetWhatTheCallerHas(t *testing.T) {
	environment := ctl("lock é printenv LC_ALL CLASSPATH a.b home").environment("LC_ALL=C", "CLASSPATH=app.jar", "a.b=é", "home=here")
	startTools(t).run(environment, ctl("lock é nosuch"), ctl("lock m ./nosuch"), ctl("lock m ./doc.go"),
		ctl("lock m test é"+strings.Repeat("x", 40_000)))
}

func TestLocksAndElections(t *testing.T) {
	b := startPairs(t)
	key := newMask(`/[0-9a-f]{10,16}`, "/LEASE")
	b.run(
		ctl("lock m -- sh -c exit\x203").masking(key), ctl("lock m echo held").masking(key), ctl("lock"),
		ctl("lock m -- sh -c echo\x20$ETCD_LOCK_KEY").masking(key), ctl("elect"), ctl("elect -l e v"), ctl("elect e"),
	)
	for _, name := range []string{"lock m", "lock m --ttl 20", "elect e me"} {
		first, second := make([]*session, len(b.all)), make([]*session, len(b.all))
		outcomes := make([]harness.Outcome, len(b.all))
		for i, side := range b.all {
			s := step{args: words(name), mask: []mask{key}}
			first[i] = side.start(t, s)
			first[i].await(t, "/")
			second[i] = side.start(t, s)
			if name == "elect e me" {
				listener := side.start(t, step{args: words("elect -l e"), mask: []mask{key}})
				listener.await(t, "me")
				listener.end(true)
			}
			outcomes[i] = first[i].end(true) // lets the second in
		}
		b.compare(name, outcomes)
		for i := range second {
			second[i].await(t, "/")
			outcomes[i] = second[i].end(true)
		}
		b.compare(name+", waiting", outcomes)
	}
	b.run(ctl("get '' --prefix --keys-only")) // etcdctl leaves its leases to their time, ours ends them
}

func TestKeepAliveGoesOnUntilInterrupted(t *testing.T) {
	b := startPairs(t)
	b.run(ctl("lease grant 30").naming("LEASE", `lease ([0-9a-f]+) granted`))
	outcomes := make([]harness.Outcome, len(b.all))
	runs := make([]*session, len(b.all))
	for i, side := range b.all {
		runs[i] = side.start(t, step{args: words("lease keep-alive " + side.values["LEASE"])})
	}
	for i, run := range runs {
		run.await(t, "TTL(30)\n")
		outcomes[i] = run.end(true)
		outcomes[i].Stdout = strings.Join(distinct(strings.Split(outcomes[i].Stdout, "\n")), "\n")
	}
	b.compare("lease keep-alive", outcomes)
}

// distinct drops repeated lines.
func distinct(lines []string) (kept []string) {
	seen := map[string]bool{}
	for _, line := range lines {
		if !seen[line] {
			seen[line] = true
			kept = append(kept, line)
		}
	}
	return kept
}

func containsAll(text string, parts ...string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}
