package harness

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// SteadyLeader is a flag for tests whose result depends on which member leads.
// With the default election timeout, a stall of one second causes an election.
// All other tests run at the default, and use [RunAcrossElections].
const SteadyLeader = "--election-timeout=4000"

// electionError matches the errors of a request that meets an election.
var electionError = regexp.MustCompile(`etcdserver: (leader changed|no leader|not leader|request timed out)|` +
	`raft proposal dropped|no leader endpoint given|context deadline exceeded`)

// RunAcrossElections runs a command line of etcdctl, and runs it again while it
// fails with an error that an election causes.
//
// A write that fails like this may still take effect. alreadyDone are the errors
// with which the cluster then refuses the repeated write. They count as success,
// but not in the first attempt.
func RunAcrossElections(tb testing.TB, commandLine []string, alreadyDone ...string) Outcome {
	tb.Helper()
	deadline := time.Now().Add(awaitTimeout)
	for attempt := 1; ; attempt++ {
		o := Run(awaitTimeout, "", nil, commandLine...)
		said := o.Stdout + o.Stderr
		if attempt > 1 && slices.ContainsFunc(alreadyDone, func(text string) bool { return strings.Contains(said, text) }) {
			o.Status = 0
		}
		cause := electionError.FindString(said)
		if o.Status == 0 || cause == "" || time.Now().After(deadline) {
			return o
		}
		tb.Logf("attempt %d of %v: %s", attempt, commandLine[1:], cause)
		time.Sleep(250 * time.Millisecond)
	}
}
