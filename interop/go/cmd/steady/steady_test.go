package main

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"
)

func TestAPhaseReportsPercentilesOfTheSuccessesAndCountsTheFailures(t *testing.T) {
	var p phase
	p.record(time.Hour, errors.New("first"))
	p.record(time.Hour, errors.New("second"))
	if got, want := p.String(), "2\t2\tNaN\tNaN\tNaN\tfirst"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for millis := time.Duration(200); millis > 0; millis-- {
		p.record(millis*time.Millisecond, nil)
	}
	if got, want := p.String(), "202\t2\t100.000\t198.000\t200.000\tfirst"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALateRequestBelongsToThePhaseInWhichItWasDue(t *testing.T) {
	cold := &phase{began: time.Unix(10, 0)}
	warm := &phase{began: time.Unix(11, 0), previous: cold}
	if warm.at(time.Unix(10, 999)) != cold || warm.at(time.Unix(11, 0)) != warm {
		t.Error("a request is in the wrong phase")
	}
}

func TestRequestsAreSentDuringAStallAndTheStallCountsForEach(t *testing.T) {
	const stalled = 50
	var sent atomic.Int64
	resumed := make(chan struct{})
	l := startLoad(1000, "stall", func() error {
		if sent.Add(1) == stalled {
			close(resumed)
		}
		<-resumed
		return nil
	})
	<-resumed
	l.stop()
	slow := 0
	for _, latency := range l.phases["stall"].latencies {
		if latency >= 25*time.Millisecond {
			slow++
		}
	}
	if slow < 25 { // the stall cannot end before request 50 is due
		t.Errorf("only %d requests include the stall", slow)
	}
}

func TestAStreamThatFailsBeforeAllAreServedIsLostAndOpenedAgain(t *testing.T) {
	reopened := make(chan struct{})
	untilEnd := func(ctx context.Context) func() error { return func() error { <-ctx.Done(); return ctx.Err() } }
	droppedOpens, refusedOpens := 0, 0
	dropped := func(ctx context.Context) (func() error, error) {
		if droppedOpens++; droppedOpens == 1 {
			return func() error { return errors.New("dropped") }, nil
		}
		close(reopened)
		return untilEnd(ctx), nil
	}
	refused := func(ctx context.Context) (func() error, error) {
		<-reopened
		if refusedOpens++; refusedOpens == 1 {
			return nil, errors.New("refused")
		}
		return untilEnd(ctx), nil
	}
	losses, err := serveAll(t.Context(), []opener{dropped, refused})
	if err != nil || losses.failed != 2 || losses.firstError != "dropped" {
		t.Errorf("%d lost, first %q, error %v", losses.failed, losses.firstError, err)
	}
}
