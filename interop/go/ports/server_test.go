package ports

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	patience   = 60 * time.Second
	frameBytes = 16 << 10
)

// layout is a kind of port.
type layout struct{ secure, split bool }

var layouts = map[string]layout{
	"plain": {}, "TLS": {secure: true}, "split": {split: true}, "split TLS": {secure: true, split: true},
}

type server struct {
	*harness.Member
	scheme      string
	httpAddress string
	config      *tls.Config // nil without TLS
}

func startBoth(t *testing.T, kind layout, flags ...string) (real, ours server) {
	prepare := func(name, binary string) server {
		s := server{Member: harness.NewMember(t, name, binary), scheme: "http"}
		s.httpAddress = s.Endpoint()
		if kind.secure {
			files, err := certs.Write(t.TempDir())
			harness.Must(t, err)
			s.config, err = files.ClientConfig()
			harness.Must(t, err)
			s.scheme, s.Flags = "https", []string{"--cert-file=" + files.Cert, "--key-file=" + files.Key}
		}
		if kind.split {
			s.httpAddress = harness.ReserveAddress(t)
			s.Flags = append(s.Flags, "--listen-client-http-urls="+s.scheme+"://"+s.httpAddress)
		}
		s.Flags = append(append(s.Flags, "--listen-client-urls="+s.scheme+"://"+s.Endpoint()), flags...)
		return s
	}
	real, ours = prepare("real", harness.Reference()), prepare("ours", harness.Subject())
	harness.StartAll(t, real.Member, ours.Member)
	return real, ours
}

// connection is a client that writes HTTP/2 frame by frame. An error of a write shows in the next read.
type connection struct {
	*http2.Framer
	socket net.Conn
	scheme string
	nextID uint32
}

// connect returns when the settings have been exchanged.
func (s server) connect(t *testing.T, address string) *connection {
	t.Helper()
	socket, err := net.Dial("tcp", address)
	harness.Must(t, err)
	t.Cleanup(func() { socket.Close() })
	if s.config != nil {
		config := s.config.Clone()
		config.ServerName, config.NextProtos = "localhost", []string{"h2"}
		socket = tls.Client(socket, config)
	}
	_ = socket.SetDeadline(time.Now().Add(patience))
	_, err = socket.Write([]byte(http2.ClientPreface))
	harness.Must(t, err)
	c := &connection{http2.NewFramer(socket, socket), socket, s.scheme, 1}
	harness.Must(t, c.WriteSettings())
	_, err = c.ReadFrame()
	harness.Must(t, err)
	harness.Must(t, c.WriteSettingsAck())
	return c
}

// open sends the headers of a POST, with further names and values.
func (c *connection) open(path, contentType string, more ...string) (id uint32) {
	id, c.nextID = c.nextID, c.nextID+2
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	all := append([]string{
		":method", "POST", ":scheme", c.scheme, ":path", path, ":authority", "localhost", "content-type", contentType,
	}, more...)
	for i := 0; i < len(all); i += 2 {
		_ = encoder.WriteField(hpack.HeaderField{Name: all[i], Value: all[i+1], Sensitive: true})
	}
	first := block.Next(frameBytes)
	_ = c.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: first, EndHeaders: block.Len() == 0})
	for block.Len() > 0 {
		next := block.Next(frameBytes)
		_ = c.WriteContinuation(id, block.Len() == 0, next)
	}
	return id
}

func (c *connection) openCall(method string, more ...string) uint32 {
	return c.open("/etcdserverpb."+method, "application/grpc", more...)
}

// putMessage is a PutRequest for the key "k", with gRPC's prefix.
var putMessage = []byte{0, 0, 0, 0, 3, 0x0a, 1, 'k'}

func (c *connection) put(more ...string) error {
	id := c.openCall("KV/Put", more...)
	_ = c.WriteData(id, true, putMessage)
	return c.awaitResponse(id)
}

// awaitResponse reads up to the first data of a stream.
func (c *connection) awaitResponse(id uint32) error {
	return c.await(id, func(f http2.Frame) bool {
		return f.Header().Type == http2.FrameData && f.Header().StreamID == id && f.Header().Length > 0
	})
}

func (c *connection) ping() error {
	_ = c.WritePing(false, [8]byte{})
	return c.await(0, func(f http2.Frame) bool {
		return f.Header().Type == http2.FramePing && f.Header().Flags.Has(http2.FlagPingAck)
	})
}

// await fails if the stream or the connection ends before the wanted frame. It answers pings.
func (c *connection) await(id uint32, wanted func(http2.Frame) bool) error {
	for {
		frame, err := c.ReadFrame()
		if err != nil {
			return fmt.Errorf("connection lost: %w", err)
		}
		if wanted(frame) {
			return nil
		}
		switch f := frame.(type) {
		case *http2.PingFrame:
			if !f.IsAck() {
				_ = c.WritePing(true, f.Data)
			}
		case *http2.GoAwayFrame:
			if f.ErrCode != http2.ErrCodeNo {
				return fmt.Errorf("GOAWAY %v %s", f.ErrCode, f.DebugData())
			}
		case *http2.RSTStreamFrame:
			if f.StreamID == id {
				return fmt.Errorf("reset with %v", f.ErrCode)
			}
		case *http2.HeadersFrame:
			if f.StreamID == id && f.StreamEnded() {
				return errors.New("ended without a response")
			}
		}
	}
}
