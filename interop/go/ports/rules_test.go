package ports

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"kvorum.dev/interop/harness"
)

const streamsMax = 500

// behaviour is something that a client does. It returns nil if the client is served to the end.
type behaviour func(t *testing.T, s server) error

var behaviours = map[string]behaviour{
	"pings without a call": func(t *testing.T, s server) error { return pingOften(s.connect(t, s.Endpoint())) },
	"pings during a call": func(t *testing.T, s server) error {
		c := s.connect(t, s.Endpoint())
		c.openCall("Watch/Watch")
		return pingOften(c)
	},
	"pings between responses": func(t *testing.T, s server) (err error) {
		c := s.connect(t, s.Endpoint())
		for i := 0; i < 10 && err == nil; i++ {
			if err = c.put(); err == nil {
				err = c.ping()
			}
		}
		return err
	},
	"sends large headers": func(t *testing.T, s server) error {
		return s.connect(t, s.Endpoint()).put("large", strings.Repeat("x", 1_000_000))
	},
	"opens the last allowed stream": func(t *testing.T, s server) error { return putBeside(t, s, streamsMax-1) },
	"opens one stream too many":     func(t *testing.T, s server) error { return putBeside(t, s, streamsMax) },
	"cancels many calls": func(t *testing.T, s server) error {
		c := s.connect(t, s.Endpoint())
		for range streamsMax - 1 {
			_ = c.WriteRSTStream(c.openCall("Watch/Watch"), http2.ErrCodeCancel)
		}
		return c.put()
	},
}

// httpBehaviours need HTTP/2 for plain HTTP, which etcd has only with TLS.
var httpBehaviours = map[string]behaviour{
	"pings the HTTP port": func(t *testing.T, s server) error { return pingOften(s.connect(t, s.httpAddress)) },
	"cancels many watches of the gateway": func(t *testing.T, s server) (err error) {
		c := s.connect(t, s.httpAddress)
		for i := 0; i < 250 && err == nil; i++ {
			id := c.open("/v3/watch", "application/json")
			_ = c.WriteData(id, true, []byte(`{"create_request":{"key":"dw=="}}`))
			err = c.awaitResponse(id)
			_ = c.WriteRSTStream(id, http2.ErrCodeCancel)
		}
		return err
	},
}

func pingOften(c *connection) (err error) {
	for i := 0; i < 10 && err == nil; i++ {
		err = c.ping()
	}
	return err
}

func putBeside(t *testing.T, s server, watches int) error {
	c := s.connect(t, s.Endpoint())
	for range watches {
		c.openCall("Watch/Watch")
	}
	return c.put()
}

func compare(t *testing.T, real, ours server, all map[string]behaviour) {
	for name, client := range all {
		a, b := client(t, real), client(t, ours)
		t.Logf("a client %s: etcd: %v, ours: %v", name, a, b)
		if (a == nil) != (b == nil) {
			t.Errorf("a client %s\nreal: %v\nours: %v", name, a, b)
		}
	}
}

func TestEachKindOfPortHasTheRulesOfEtcds(t *testing.T) {
	for name, kind := range layouts {
		t.Run(name, func(t *testing.T) {
			if name != "TLS" {
				harness.LongTier(t)
			}
			real, ours := startBoth(t, kind, fmt.Sprint("--max-concurrent-streams=", streamsMax))
			compare(t, real, ours, behaviours)
			if kind.secure {
				compare(t, real, ours, httpBehaviours)
			}
		})
	}
}

func TestAPausedClientIsClosedOnlyWhereEtcdClosesIt(t *testing.T) {
	harness.LongTier(t)
	for name, kind := range layouts {
		t.Run(name, func(t *testing.T) {
			real, ours := startBoth(t, kind, "--grpc-keepalive-interval=1s", "--grpc-keepalive-timeout=1s")
			compare(t, real, ours, map[string]behaviour{
				"answers no ping for 5 s": func(t *testing.T, s server) error {
					c := s.connect(t, s.Endpoint())
					c.openCall("Watch/Watch")
					time.Sleep(5 * time.Second)
					return c.put()
				},
			})
		})
	}
}
