package h2spec

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/summerwind/h2spec/config"
	"github.com/summerwind/h2spec/generic"
	"github.com/summerwind/h2spec/hpack"
	"github.com/summerwind/h2spec/http2"
	"github.com/summerwind/h2spec/spec"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	// Most failing cases end with a timeout. Kvorum runs only the cases that
	// etcd passes, so its timeout can be long enough for a slow machine.
	etcdTimeout = 3 * time.Second
	ourTimeout  = 30 * time.Second
	// etcdPassesAtLeast keeps the test from passing because it compared nothing.
	etcdPassesAtLeast = 100
)

func TestEveryCaseThatEtcdPassesPasses(t *testing.T) {
	for _, scheme := range []string{"http", "https"} {
		t.Run(scheme, func(t *testing.T) {
			t.Parallel()
			real, ours := startBoth(t, scheme)
			all := slices.Concat(casesOf(generic.Spec()), casesOf(http2.Spec()), casesOf(hpack.Spec()))
			var passed []testCase
			for i, err := range runAll(all, real, scheme, etcdTimeout) {
				if err == nil {
					passed = append(passed, all[i])
				} else {
					t.Logf("etcd does not pass %s", all[i].name)
				}
			}
			t.Logf("etcd passes %d of %d cases", len(passed), len(all))
			if len(passed) < etcdPassesAtLeast {
				t.Fatal("etcd passes too few cases")
			}
			for i, err := range runAll(passed, ours, scheme, ourTimeout) {
				if err != nil && !errors.Is(err, spec.ErrSkipped) {
					t.Errorf("%s\n%s", passed[i].name, describe(err))
				}
			}
		})
	}
}

func startBoth(t *testing.T, scheme string) (real, ours *harness.Member) {
	const limit = "--max-concurrent-streams=100" // one case exceeds the limit, which is 2^32-1 by default
	real = harness.NewMember(t, "real", harness.Reference(), limit)
	ours = harness.NewMember(t, "ours", harness.Subject(), limit)
	if scheme == "https" {
		files, err := certs.Write(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range []*harness.Member{real, ours} {
			m.Flags = append(m.Flags,
				"--listen-client-urls=https://"+m.Endpoint(), "--cert-file="+files.Cert, "--key-file="+files.Key)
		}
	}
	harness.StartAll(t, real, ours)
	return real, ours
}

// testCase has a name that starts with the argument by which the program h2spec runs the case alone.
type testCase struct {
	name string
	run  func(*config.Config, *spec.Conn) error
}

// casesOf includes the cases of h2spec's strict mode.
func casesOf(group *spec.TestGroup) []testCase {
	var cases []testCase
	for i, c := range slices.Concat(group.Tests, group.StrictTests) {
		cases = append(cases, testCase{fmt.Sprintf("%s/%d: %s", group.ID(), i+1, c.Desc), c.Run})
	}
	for _, subgroup := range group.Groups {
		cases = append(cases, casesOf(subgroup)...)
	}
	return cases
}

// runAll runs the cases at the same time, so that their timeouts overlap. It
// opens the connections one after the other.
func runAll(cases []testCase, m *harness.Member, scheme string, timeout time.Duration) []error {
	errs := make([]error, len(cases))
	var running sync.WaitGroup
	for i, c := range cases {
		settings := &config.Config{
			Host: "127.0.0.1", Port: m.ClientPort, TLS: scheme == "https", Insecure: true,
			Path:    "/version", // some cases need a response with a body
			Timeout: timeout, MaxHeaderLen: 4000,
		}
		conn, err := spec.Dial(settings)
		if err != nil {
			errs[i] = err
			continue
		}
		running.Go(func() {
			defer conn.Close()
			outcome := make(chan error, 1)
			go func() { outcome <- c.run(settings, conn) }()
			select {
			case err := <-outcome:
				if !isExpectedReset(err) {
					errs[i] = err
				}
			case <-time.After(2 * timeout): // h2spec's timeout covers only reads
				errs[i] = errors.New("the case did not end")
			}
		})
	}
	running.Wait()
	return errs
}

// isExpectedReset corrects h2spec, which intends to accept a TCP reset as a
// closed connection but does not recognize the error of current Go versions.
func isExpectedReset(err error) bool {
	failure, ok := errors.AsType[*spec.TestError](err)
	return ok && slices.Contains(failure.Expected, spec.ExpectedConnectionClosed) &&
		strings.Contains(failure.Actual, "connection reset by peer")
}

func describe(err error) string {
	if failure, ok := errors.AsType[*spec.TestError](err); ok {
		return fmt.Sprintf("expected: %s\nactual: %s", strings.Join(failure.Expected, ", or "), failure.Actual)
	}
	return err.Error()
}
