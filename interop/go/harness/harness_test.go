package harness

import (
	"context"
	"errors"
	"fmt"
	"net"
	"syscall"
	"testing"
)

func TestMembersShareTheirIdsWhateverPortsTheyListenOn(t *testing.T) {
	a, b := StartBoth(t)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	left, err := a.Client(t).Put(ctx, "k", "v")
	if err != nil {
		t.Fatal(err)
	}
	right, err := b.Client(t).Put(ctx, "k", "v")
	if err != nil {
		t.Fatal(err)
	}
	if left.Header.ClusterId != right.Header.ClusterId || left.Header.MemberId != right.Header.MemberId {
		t.Fatalf("ids differ:\nreal %v\nours %v", left.Header, right.Header)
	}
	if left.Header.Revision != right.Header.Revision {
		t.Fatalf("revisions differ:\nreal %v\nours %v", left.Header, right.Header)
	}
}

func TestAReservedPortRefusesConnectionsUntilAServerListens(t *testing.T) {
	port := ReservePort(t)
	address := fmt.Sprintf("127.0.0.1:%d", port)
	for range 2 { // as over a restart
		if _, _, err := reserve(port); !errors.Is(err, syscall.EADDRINUSE) {
			t.Fatalf("a second reservation of port %d: %v", port, err)
		}
		if _, err := net.Dial("tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Fatalf("a connection to port %d: %v", port, err)
		}
		listener, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		listener.Close()
	}
}
