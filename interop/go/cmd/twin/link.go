package main

import (
	"context"
	"net"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const (
	// A slow link carries this much at a time.
	packetBytes = 4096
	// HTTP/2's first window. A link that is slow and short gives a client no reason to widen it.
	slowWindowBytes = 65535
)

// link connects one client of a crowd. Each host has its own loopback address, as each machine of a real crowd has.
type link struct {
	host int
	// In each direction, or 0 without a limit.
	bytesPerSecond int
}

func connectOver(l link, endpoint string) (*clientv3.Client, error) {
	options := []grpc.DialOption{grpc.WithContextDialer(l.dial)}
	if l.bytesPerSecond > 0 {
		options = append(options, grpc.WithStaticConnWindowSize(slowWindowBytes))
	}
	return clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialOptions: options, Logger: zap.NewNop()})
}

func (l link) dial(ctx context.Context, address string) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+l.host))}}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil || l.bytesPerSecond == 0 {
		return conn, err
	}
	return slowConn{conn, l.bytesPerSecond}, nil
}

type slowConn struct {
	net.Conn
	bytesPerSecond int
}

func (c slowConn) Read(buffer []byte) (int, error) {
	count, err := c.Conn.Read(buffer[:min(len(buffer), packetBytes)])
	c.carry(count)
	return count, err
}

func (c slowConn) Write(data []byte) (written int, _ error) {
	for packet := range slices.Chunk(data, packetBytes) {
		c.carry(len(packet))
		count, err := c.Conn.Write(packet)
		if written += count; err != nil {
			return written, err
		}
	}
	return written, nil
}

func (c slowConn) carry(bytes int) {
	time.Sleep(time.Duration(bytes) * time.Second / time.Duration(c.bytesPerSecond))
}
