package harness

import (
	"bytes"
	"fmt"
	"net"
	"testing"
	"time"
)

// StartRelay forwards connections to a loopback port, and adds
// roundTrip to each exchange. It returns its own port. Bandwidth is not limited.
func StartRelay(tb testing.TB, port int, roundTrip time.Duration) int {
	tb.Helper()
	return StartRelayAt(tb, "127.0.0.1:0", port, roundTrip)
}

// StartRelayAt is [StartRelay] on a given address.
func StartRelayAt(tb testing.TB, address string, port int, roundTrip time.Duration) int {
	tb.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { listener.Close() })
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				near.Close()
				continue
			}
			go delay(near, far, roundTrip/2)
			go delay(far, near, roundTrip/2)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

// delay copies one direction, and closes the destination after the last byte.
func delay(from, to net.Conn, by time.Duration) {
	type chunk struct {
		due  time.Time
		data []byte
	}
	chunks := make(chan chunk, 4096)
	defer close(chunks)
	go func() {
		defer to.Close()
		for c := range chunks {
			time.Sleep(time.Until(c.due))
			_, _ = to.Write(c.data) // the other direction notices a broken connection
		}
	}()
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		chunks <- chunk{time.Now().Add(by), bytes.Clone(buffer[:n])}
	}
}
