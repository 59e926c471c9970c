// Command recipes is the Go side of the Java tests in dev.kvorum.interop.recipes. It calls the recipes of etcd's Go
// client.
//
// Usage: recipes ENDPOINT...
//
// Each line of standard input is "COMMAND NAME [VALUE]". The answer is one line: a result, "ok" or "error: TEXT". A
// command that has to wait for another client first prints "waiting". The program ends with its input.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

type command func(name, value string) (string, error)

// waitReporter prints "waiting" at the first watch of a command. The recipes watch only when they are blocked.
type waitReporter struct {
	clientv3.Watcher
	enabled atomic.Bool
}

func (w *waitReporter) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	events := w.Watcher.Watch(ctx, key, options...)
	if w.enabled.Swap(false) {
		fmt.Println("waiting")
	}
	return events
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:], Logger: zap.NewNop()})
	if err != nil {
		log.Fatal(err)
	}
	reporter := &waitReporter{Watcher: client.Watcher}
	client.Watcher = reporter
	session, err := concurrency.NewSession(client)
	if err != nil {
		log.Fatal(err)
	}
	coordination, naming := coordinationCommands(session), namingCommands(session)
	for line := range inputLines() {
		verb, arguments, _ := strings.Cut(line, " ")
		name, value, _ := strings.Cut(arguments, " ")
		run, mayWait := coordination[verb]
		if !mayWait {
			run = naming[verb]
		}
		if run == nil {
			log.Fatalf("unknown command %q", verb)
		}
		reporter.enabled.Store(mayWait)
		answer, err := run(name, value)
		if err != nil {
			answer = "error: " + err.Error()
		}
		fmt.Println(answer)
	}
}

// inputLines ends the process at the end of the input, even while a command is blocked.
func inputLines() <-chan string {
	lines := make(chan string)
	go func() {
		for input := bufio.NewScanner(os.Stdin); input.Scan(); {
			lines <- input.Text()
		}
		os.Exit(0)
	}()
	return lines
}
