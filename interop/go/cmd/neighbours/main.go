// Neighbours is the client side of `bench/run neighbours`. It uses etcd's Go
// client, and each process has one role:
//
//	neighbours [-keys N] [-value-size N] [-certificates DIR] admin|quiet:KIND|noisy:KIND URL...
//
// The program prepares its role and prints "ready". It then reads one command
// from each line of its standard input, and answers with one line of
// tab-separated fields. [admin], [quiet] and [noisy] describe their commands. A
// command that fails ends the program with status 1.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/url"
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"kvorum.dev/interop/certs"
)

const (
	loadedPrefix = "/registry/pods/"
	quietPrefix  = "/quiet/"
	noisyPrefix  = "/noisy/"
	password     = "bench"
)

var errUnknownCommand = errors.New("unknown command")

// role answers the commands of one process.
type role interface {
	run(command, argument string) (string, error)
}

// target is the members that a process uses, and the size of their loaded keys.
type target struct {
	urls             []string
	certificates     string // a directory; only https URLs need it
	keys, valueBytes int
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("neighbours: ")
	var t target
	flag.IntVar(&t.keys, "keys", 200_000, "number of loaded keys")
	flag.IntVar(&t.valueBytes, "value-size", 256, "bytes per value")
	flag.StringVar(&t.certificates, "certificates", "", "the `directory` in which admin creates the files for mutual TLS")
	flag.Parse()
	if flag.NArg() < 2 {
		log.Fatal("a role and a URL are required")
	}
	t.urls = flag.Args()[1:]
	for _, member := range t.urls {
		if parsed, err := url.Parse(member); err != nil || parsed.Hostname() != "127.0.0.1" {
			log.Fatalf("%s is not a URL on 127.0.0.1", member)
		}
	}
	r, err := prepare(t, flag.Arg(0))
	if err != nil {
		log.Fatalf("%s: %v", flag.Arg(0), err)
	}
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		command, argument, _ := strings.Cut(lines.Text(), " ")
		answer, err := r.run(command, argument)
		if err != nil {
			log.Fatalf("%s: %v", lines.Text(), err)
		}
		fmt.Println(strings.ReplaceAll(answer, "\n", " "))
	}
}

func prepare(t target, name string) (role, error) {
	switch name, kind, _ := strings.Cut(name, ":"); name {
	case "admin":
		_, err := certs.Write(t.certificates)
		return &admin{target: t}, err
	case "quiet":
		return prepareQuiet(t, kind)
	case "noisy":
		return prepareNoisy(t, kind)
	default:
		return nil, errors.New("unknown role")
	}
}

// client has one connection to each member, and spreads its requests over them.
func (t target) client(config clientv3.Config) (*clientv3.Client, error) {
	config.Endpoints, config.Logger = t.urls, zap.NewNop()
	if strings.HasPrefix(t.urls[0], "https:") {
		var err error
		if config.TLS, err = certs.In(t.certificates).ClientConfig(); err != nil {
			return nil, err
		}
	}
	return clientv3.New(config)
}

// connections opens clients with one connection each, to the members in turn.
func (t target) connections(ctx context.Context, count int) ([]*clientv3.Client, error) {
	clients := make([]*clientv3.Client, count)
	for i := range clients {
		one := t
		one.urls = []string{t.urls[i%len(t.urls)]}
		var err error
		if clients[i], err = one.client(clientv3.Config{}); err != nil {
			return nil, err
		}
		if _, err = clients[i].Get(ctx, quietPrefix, clientv3.WithSerializable()); err != nil {
			return nil, err
		}
	}
	return clients, nil
}

// fromSecondAddress makes a client connect from 127.0.0.2.
func fromSecondAddress() grpc.DialOption {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	return grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return dialer.DialContext(ctx, "tcp", address)
	})
}
