package harness

import (
	"fmt"
	"syscall"
	"testing"
)

// ReservePort reserves a port of 127.0.0.1 until the test ends.
//
// A reservation is a socket that is bound with SO_REUSEADDR and does not listen.
// Linux gives its port neither to another socket that binds port 0 nor to an
// outgoing connection. A server can still listen on the port, because Go and
// Java set SO_REUSEADDR on listeners. While no server listens, connections to
// the port are refused.
func ReservePort(tb testing.TB) int {
	tb.Helper()
	socket, port, err := reserve(0)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { syscall.Close(socket) })
	return port
}

// ReserveAddress is host:port of a reserved port.
func ReserveAddress(tb testing.TB) string {
	tb.Helper()
	return fmt.Sprintf("127.0.0.1:%d", ReservePort(tb))
}

// reserve binds a new socket to a port. For port 0 the kernel chooses the port.
func reserve(wanted int) (socket, port int, err error) {
	socket, err = syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, 0, fmt.Errorf("reserving a port: %w", err)
	}
	var bound syscall.Sockaddr
	err = syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: wanted})
	if err == nil { // after the bind, so that no other socket shares the port
		err = syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	}
	if err == nil {
		bound, err = syscall.Getsockname(socket)
	}
	if err != nil {
		syscall.Close(socket)
		return 0, 0, fmt.Errorf("reserving port %d: %w", wanted, err)
	}
	return socket, bound.(*syscall.SockaddrInet4).Port, nil
}
