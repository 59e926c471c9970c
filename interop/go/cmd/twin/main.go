// Command twin is etcd's Go client in the twin trial. Driver.java in dev.kvorum.interop.twin describes the commands and
// the replies, and Crowd.java those of the pressure scenarios. "twin proxy ADDRESS MEMBER" is Go's reverse proxy.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc/status"
)

const requestTimeout = 5 * time.Second

type command struct {
	client *clientv3.Client
	number string
	key    string
	amount int
}

var verbs = map[string]func(command) error{
	"put": command.put, "get": command.get, "watch": command.watch, "lease": command.lease, "lock": command.lock,
	"store": crowdVerb((*crowd).store), "open-watches": crowdVerb((*crowd).openWatches),
	"press": crowdVerb((*crowd).press), "end-watches": crowdVerb((*crowd).endWatches),
}

func main() {
	if len(os.Args) == 4 && os.Args[1] == "proxy" {
		log.Fatal(serveProxy(os.Args[2], os.Args[3]))
	}
	clients := map[string]*clientv3.Client{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		endpoints := words[1]
		if clients[endpoints] == nil {
			client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(endpoints, ",")})
			if err != nil {
				log.Fatal(err)
			}
			clients[endpoints] = client
		}
		c := command{client: clients[endpoints], number: words[0], key: words[3]}
		if len(words) > 4 {
			c.amount, _ = strconv.Atoi(words[4])
		}
		go func() {
			if err := verbs[words[2]](c); err != nil {
				c.reply("ended", describe(err))
			}
		}()
	}
}

func (c command) reply(outcome string, text any) {
	fmt.Println(c.number, outcome, text)
}

func describe(err error) string {
	code := status.Code(err)
	if refusal, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		code = refusal.Code()
	} else if errors.Is(err, context.DeadlineExceeded) {
		code = status.FromContextError(err).Code()
	}
	return code.String() + " " + strings.Join(strings.Fields(err.Error()), " ")
}

func (c command) put() error {
	return c.request(clientv3.OpPut(c.key, strings.Repeat("x", c.amount)))
}

func (c command) get() error {
	return c.request(clientv3.OpGet(c.key))
}

func (c command) request(op clientv3.Op) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	_, err := c.client.Do(ctx, op)
	if err == nil {
		c.reply("ok", "")
	}
	return err
}

func (c command) watch() error {
	responses := c.client.Watch(context.Background(), c.key, clientv3.WithPrefix())
	c.reply("ok", "")
	for response := range responses {
		if err := response.Err(); err != nil {
			return err
		}
		for _, event := range response.Events {
			c.reply("event", event.Kv.ModRevision)
		}
		if len(response.Events) == 0 {
			c.reply("error", "EmptyResponse")
		}
	}
	return errors.New("the channel was closed")
}

func (c command) lease() error {
	return c.hold(func(session *concurrency.Session) error {
		_, err := c.client.Put(context.Background(), c.key, "", clientv3.WithLease(session.Lease()))
		return err
	})
}

func (c command) lock() error {
	return c.hold(func(session *concurrency.Session) error {
		return concurrency.NewMutex(session, c.key).Lock(context.Background())
	})
}

func (c command) hold(acquire func(*concurrency.Session) error) error {
	session, err := concurrency.NewSession(c.client, concurrency.WithTTL(c.amount))
	if err != nil {
		return err
	}
	if err := acquire(session); err != nil {
		return err
	}
	c.reply("ok", "")
	<-session.Done()
	return errors.New("the session has ended")
}
