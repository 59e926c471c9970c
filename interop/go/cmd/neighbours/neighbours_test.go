package main

import (
	"errors"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

func TestAnErrorOrALateAnswerIsAFailedCallAndCountsForTheP99(t *testing.T) {
	var o outcomes
	o.record("put", time.Millisecond, nil)
	o.record("put", 2*time.Millisecond, errors.New("refused"))
	o.record("event", 6*time.Second, nil)
	got := o.format([]string{"put", "get", "event"}, true)
	if want := "put=2.000 get=NaN event=6000.000\t2\ttrue\tput: refused"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheNoisyClientCountsRefusalsApartFromOtherErrors(t *testing.T) {
	var n noisy
	for _, err := range []error{nil, rpctypes.ErrTooManyRequests, rpctypes.ErrTooManyRequests, rpctypes.ErrTimeout} {
		n.record(err)
	}
	if n.done != 1 || n.refused != 2 || n.failed != 1 || n.firstError != rpctypes.ErrTimeout.Error() {
		t.Errorf("done %d, refused %d, failed %d, first error %q", n.done, n.refused, n.failed, n.firstError)
	}
}
