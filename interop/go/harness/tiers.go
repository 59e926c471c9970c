package harness

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// fixedSeed is the seed of every random test outside the long tier.
const fixedSeed = 1

// IsLongTier tells whether bin/long-tests runs the tests, with fresh seeds and
// full counts.
func IsLongTier() bool { return os.Getenv("KVORUM_TIER") == "long" }

// LongTier ends a test unless the long tier runs it. The report of a run knows
// this message, and counts the test neither as passed nor as skipped.
func LongTier(tb testing.TB) {
	tb.Helper()
	if !IsLongTier() {
		tb.Skip("belongs to the long tier")
	}
}

// Count is the size of a test: full in the long tier, otherwise small. The
// environment variable overrides both.
func Count(tb testing.TB, variable string, small, full int) int {
	tb.Helper()
	text := os.Getenv(variable)
	if text == "" {
		if IsLongTier() {
			return full
		}
		return small
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		tb.Fatalf("%s=%q is not a positive number", variable, text)
	}
	return n
}

// Seed is the seed of a random test, and prints it. The seed is fixed, except
// in the long tier, where it is fresh. KVORUM_SEED overrides both.
func Seed(tb testing.TB) int64 {
	tb.Helper()
	seed := int64(fixedSeed)
	if text := os.Getenv("KVORUM_SEED"); text != "" {
		given, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			tb.Fatalf("KVORUM_SEED: %v", err)
		}
		seed = given
	} else if IsLongTier() {
		seed = rand.Int64N(1_000_000_000)
	}
	fmt.Printf("%s: KVORUM_SEED=%d\n", tb.Name(), seed)
	return seed
}

// Regressions runs a random test again with each seed that has found a bug.
func Regressions(t *testing.T, test func(*testing.T), seeds ...int64) {
	for _, seed := range seeds {
		text := strconv.FormatInt(seed, 10)
		t.Run("seed "+text, func(t *testing.T) {
			t.Setenv("KVORUM_SEED", text)
			test(t)
		})
	}
}
