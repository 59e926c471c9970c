package main

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// load sends requests at a fixed rate, whether or not earlier requests have
// been answered. It times each request from when the request was due.
type load struct {
	phases   map[string]*phase // only for the goroutine that started the load
	current  atomic.Pointer[phase]
	stopping atomic.Bool
	running  sync.WaitGroup
}

func startLoad(perSecond int, firstPhase string, request func() error) *load {
	l := &load{phases: map[string]*phase{}}
	l.begin(firstPhase)
	start := l.current.Load().began
	l.running.Go(func() {
		for sent := time.Duration(0); !l.stopping.Load(); sent++ {
			due := start.Add(sent * time.Second / time.Duration(perSecond))
			sleepUntil(due)
			p := l.current.Load().at(due)
			l.running.Go(func() {
				err := request()
				p.record(time.Since(due), err)
			})
		}
	})
	return l
}

// sleepUntil uses the kernel's timer. In an idle process time.Sleep can be a
// millisecond late, which would count as latency of the server.
func sleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		duration := unix.NsecToTimespec(left.Nanoseconds())
		_ = unix.Nanosleep(&duration, nil) // the loop continues after a signal
	}
}

func (l *load) begin(name string) {
	l.phases[name] = &phase{began: time.Now(), previous: l.current.Load()}
	l.current.Store(l.phases[name])
}

// stop returns when every request has been answered or has failed.
func (l *load) stop() {
	l.stopping.Store(true)
	l.running.Wait()
}

// phase has the outcomes of the requests that were due between its beginning and that of the next phase.
type phase struct {
	began    time.Time
	previous *phase

	mu         sync.Mutex
	latencies  []time.Duration // of the requests that succeeded
	failed     int
	firstError string
}

// at is this phase or, if the sender is late, the earlier phase in which a request was due.
func (p *phase) at(due time.Time) *phase {
	for due.Before(p.began) {
		p = p.previous
	}
	return p
}

func (p *phase) record(latency time.Duration, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.latencies = append(p.latencies, latency)
	} else if p.failed++; p.failed == 1 {
		p.firstError = err.Error()
	}
}

// String is the answer to the command "result".
func (p *phase) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	slices.Sort(p.latencies)
	return fmt.Sprintf("%d\t%d\t%.3f\t%.3f\t%.3f\t%s", len(p.latencies)+p.failed, p.failed,
		millisAt(p.latencies, 50), millisAt(p.latencies, 99), millisAt(p.latencies, 100), p.firstError)
}

// millisAt is a percentile by the nearest-rank method, or NaN without latencies.
func millisAt(sorted []time.Duration, percent int) float64 {
	if len(sorted) == 0 {
		return math.NaN()
	}
	return sorted[(len(sorted)*percent+99)/100-1].Seconds() * 1000
}
