// Package latency has what the benchmarks' clients need to time their requests.
package latency

import (
	"math"
	"time"

	"golang.org/x/sys/unix"
)

// SleepUntil uses the kernel's timer. In an idle process time.Sleep can be a
// millisecond late, which would count as latency of the server.
func SleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		duration := unix.NsecToTimespec(left.Nanoseconds())
		_ = unix.Nanosleep(&duration, nil) // the loop continues after a signal
	}
}

// MillisAt is a percentile by the nearest-rank method, or NaN without latencies.
func MillisAt(sorted []time.Duration, percent int) float64 {
	if len(sorted) == 0 {
		return math.NaN()
	}
	return sorted[(len(sorted)*percent+99)/100-1].Seconds() * 1000
}
