package main

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kvorum.dev/interop/latency"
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
			latency.SleepUntil(due)
			p := l.current.Load().at(due)
			l.running.Go(func() {
				err := request()
				p.record(time.Since(due), err)
			})
		}
	})
	return l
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

func (p *phase) record(took time.Duration, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.latencies = append(p.latencies, took)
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
		latency.MillisAt(p.latencies, 50), latency.MillisAt(p.latencies, 99), latency.MillisAt(p.latencies, 100), p.firstError)
}
