package harness

import (
	"testing"
	"time"
)

// awaitTimeout only ends a test that has failed: no machine is this slow.
const awaitTimeout = 4 * time.Minute

// Await asks a condition until it has no objection; the last one fails the test.
func Await(tb testing.TB, what string, objection func() error) {
	tb.Helper()
	for deadline := time.Now().Add(awaitTimeout); ; time.Sleep(250 * time.Millisecond) {
		err := objection()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			tb.Fatalf("waited in vain for %s: %v", what, err)
		}
	}
}
