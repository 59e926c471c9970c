package harness

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// awaitTimeout only ends a test that has failed: no machine is this slow.
const awaitTimeout = 4 * time.Minute

// Must ends the test at an error.
func Must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// Await asks a condition until it has no objection; the last one fails the test.
func Await(tb testing.TB, what string, objection func() error) {
	tb.Helper()
	deadline := time.Now().Add(awaitTimeout)
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, 250*time.Millisecond) {
		err := objection()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			tb.Fatalf("waited in vain for %s: %v", what, err)
		}
		time.Sleep(pause)
	}
}

// AwaitStorageVersion waits for the last thing that a first start does, up to
// seconds after it serves. It asks by HTTP, where it is not counted how often.
func (m *Member) AwaitStorageVersion(tb testing.TB) {
	tb.Helper()
	Await(tb, "the storage version of "+m.Name, func() error {
		if versions := Page(tb, m.Endpoint(), "/version"); !strings.Contains(versions, `"storage":"3.7.0"`) {
			return errors.New(versions)
		}
		return nil
	})
}
