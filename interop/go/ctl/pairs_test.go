package ctl

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const commandTimeout = 3 * time.Minute

// target is a server and the etcdctl that speaks to it, with what the commands
// have learnt about them.
type target struct {
	name    string
	member  *harness.Member
	etcdctl string
	dir     string            // for files the commands write
	values  map[string]string // $NAME in arguments, masked in outputs
}

// pairs is each server with each etcdctl. Every pair has a server of its own,
// for most commands change what is stored. The first pair is the real etcd with
// the real etcdctl, and says what is right. Only the long tier has the pair of
// our etcdctl and the real etcd; [startTools] has it in every tier.
type pairs struct {
	t     *testing.T
	all   []*target
	steps int
}

func startPairs(t *testing.T, flags ...string) *pairs {
	b := &pairs{t: t}
	for _, etcdctl := range harness.Both("etcdctl") {
		if len(b.all) == 0 || harness.IsLongTier() {
			b.all = append(b.all, newTarget(t, harness.NewMember(t, "real", harness.Reference(), flags...), etcdctl))
		}
		b.all = append(b.all, newTarget(t, harness.NewMember(t, "ours", harness.Subject(), flags...), etcdctl))
	}
	b.start()
	return b
}

// startTools is both tools with a real etcd each: for what hardly gets to a
// server.
func startTools(t *testing.T) *pairs {
	b := &pairs{t: t}
	for _, etcdctl := range harness.Both("etcdctl") {
		b.all = append(b.all, newTarget(t, harness.NewMember(t, "real", harness.Reference()), etcdctl))
	}
	b.start()
	return b
}

// start starts all servers, and waits for the version of each cluster, which
// comes shortly after the start.
func (b *pairs) start() {
	for _, side := range b.all {
		side.member.Launch(b.t)
	}
	for _, side := range b.all {
		side.member.AwaitReady(b.t)
		side.member.AwaitStorageVersion(b.t)
	}
}

func newTarget(t *testing.T, m *harness.Member, etcdctl string) *target {
	tool := "the real etcdctl"
	if etcdctl != harness.Tool("etcdctl") {
		tool = "our etcdctl"
	}
	return &target{tool + " at " + m.Name, m, etcdctl, t.TempDir(), map[string]string{"NOBODY": harness.ReserveAddress(t)}}
}

func (x *target) toolIsReal() bool { return x.etcdctl == harness.Tool("etcdctl") }

// step is one command line and how to treat its output.
type step struct {
	args    []string
	program string // default etcdctl
	stdin   string
	env     []string
	mask    []mask // beyond the common ones
	sorted  bool   // the order of rows does not count
	capture string // names the first group of this pattern found in stdout
	pattern string
}

func ctl(line string) step { return step{args: words(line)} }

func (s step) masking(m ...mask) step       { s.mask = append(s.mask, m...); return s }
func (s step) input(text string) step       { s.stdin = text; return s }
func (s step) environment(e ...string) step { s.env = e; return s }

// naming remembers what a pattern finds in the output under a name.
func (s step) naming(name, pattern string) step {
	s.capture, s.pattern = name, pattern
	return s
}

// words splits a command line at spaces; ” is an empty word and \x20 a space.
func words(line string) []string {
	fields := strings.Fields(line)
	for i, f := range fields {
		fields[i] = strings.ReplaceAll(strings.ReplaceAll(f, "''", ""), `\x20`, " ")
	}
	return fields
}

// expand fills $NAME, $DIR and the endpoint into a word.
func (x *target) expand(word string) string {
	word = strings.ReplaceAll(word, "$DIR", x.dir)
	word = strings.ReplaceAll(word, "$ENDPOINT", x.member.Endpoint())
	for name, value := range x.values {
		word = strings.ReplaceAll(word, "$"+name, value)
	}
	return word
}

func (x *target) commandLine(s step) []string {
	line := []string{x.etcdctl}
	if s.program != "" {
		line[0] = harness.Tool(s.program)
	} else {
		if !s.sets("--endpoints", "ETCDCTL_ENDPOINTS=$ENDPOINT") { // without it etcdctl dials port 2379
			line = append(line, "--endpoints="+x.member.Endpoint())
		}
		// The defaults of two and five seconds are too short for a busy machine.
		if !s.sets("--dial-timeout", "ETCDCTL_DIAL_TIMEOUT") {
			line = append(line, "--dial-timeout=1m")
		}
		if !s.sets("--command-timeout", "ETCDCTL_COMMAND_TIMEOUT") {
			line = append(line, "--command-timeout=1m")
		}
	}
	for _, word := range s.args {
		line = append(line, x.expand(word))
	}
	return line
}

// sets tells whether a step has a flag among its arguments, or a variable in its environment.
func (s step) sets(flag, variable string) bool {
	return strings.Contains(strings.Join(s.args, " "), flag) || strings.Contains(strings.Join(s.env, " "), variable)
}

func (x *target) run(s step) harness.Outcome {
	var env []string
	for _, e := range s.env {
		env = append(env, x.expand(e))
	}
	outcome := harness.Run(commandTimeout, x.expand(s.stdin), env, x.commandLine(s)...)
	if s.capture != "" {
		if found := regexp.MustCompile(s.pattern).FindStringSubmatch(outcome.Stdout); found != nil {
			x.values[s.capture] = found[1]
		}
	}
	outcome = x.masked(outcome, s.mask)
	if s.sorted {
		outcome.Stdout = sortRows(outcome.Stdout)
	}
	return outcome
}

// run performs steps on all pairs and compares their outcomes.
func (b *pairs) run(steps ...step) {
	b.t.Helper()
	for _, s := range steps {
		b.steps++
		outcomes := make([]harness.Outcome, len(b.all))
		var wait sync.WaitGroup
		for i, side := range b.all {
			wait.Go(func() { outcomes[i] = side.run(s) })
		}
		wait.Wait()
		b.compare(strings.Join(s.args, " "), outcomes)
	}
}

// sample is run for steps that no later step needs. The long tier performs all
// of them. Other runs perform a quarter, chosen by a checksum of each step.
func (b *pairs) sample(steps ...step) {
	b.t.Helper()
	for _, s := range steps {
		if b.isInSample(s) {
			b.run(s)
		}
	}
}

func (b *pairs) isInSample(s step) bool {
	oneIn := uint32(harness.Count(b.t, "KVORUM_ONE_LINE_IN", 4, 1))
	return crc32.ChecksumIEEE(fmt.Append(nil, s.args, s.env, s.stdin))%oneIn == 0
}

func (b *pairs) compare(title string, outcomes []harness.Outcome) {
	b.t.Helper()
	for i, side := range b.all[1:] {
		real, other := outcomes[0], outcomes[i+1]
		if !side.toolIsReal() {
			real, other = essence(real), essence(other)
		}
		if real != other {
			b.t.Errorf("%s\n%s: status %d\nstdout:\n%s\nstderr:\n%s\n%s: status %d\nstdout:\n%s\nstderr:\n%s", title,
				b.all[0].name, real.Status, real.Stdout, real.Stderr, side.name, other.Status, other.Stdout, other.Stderr)
		}
	}
}

func (x *target) awaitOutput(t *testing.T, args []string, text string) {
	t.Helper()
	line := harness.Etcdctl(x.member.Endpoint(), args...)
	harness.Await(t, fmt.Sprintf("%q from %v of %s", text, args, x.name), func() error {
		if o := harness.Run(commandTimeout, "", nil, line...); !strings.Contains(o.Stdout+o.Stderr, text) {
			return fmt.Errorf("%+v", o)
		}
		return nil
	})
}

// writeFile puts a file into each target's $DIR.
func (b *pairs) writeFile(name, content string) {
	for _, side := range b.all {
		if err := os.WriteFile(filepath.Join(side.dir, name), []byte(content), 0o644); err != nil {
			b.t.Fatal(err)
		}
	}
}
