package main

import (
	"context"
	"strconv"

	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
)

// coordinationCommands hold at most one lock or leadership at a time. "unlock" releases it.
func coordinationCommands(session *concurrency.Session) map[string]command {
	client, ctx := session.Client(), context.Background()
	var unlock func() error
	return map[string]command{
		"mutex": func(name, _ string) (string, error) {
			mutex := concurrency.NewMutex(session, name)
			unlock = func() error { return mutex.Unlock(ctx) }
			return "ok", mutex.Lock(ctx)
		},
		"read-lock": func(name, _ string) (string, error) {
			mutex := recipe.NewRWMutex(session, name)
			unlock = mutex.RUnlock
			return "ok", mutex.RLock()
		},
		"write-lock": func(name, _ string) (string, error) {
			mutex := recipe.NewRWMutex(session, name)
			unlock = mutex.Unlock
			return "ok", mutex.Lock()
		},
		"campaign": func(name, value string) (string, error) {
			election := concurrency.NewElection(session, name)
			unlock = func() error { return election.Resign(ctx) }
			return "ok", election.Campaign(ctx, value)
		},
		"unlock": func(_, _ string) (string, error) { return "ok", unlock() },
		"leader": func(name, _ string) (string, error) {
			leader, err := concurrency.NewElection(session, name).Leader(ctx)
			if err != nil {
				return "", err
			}
			return string(leader.Kvs[0].Value), nil
		},
		// Not atomic, so an increment is lost if a lock has two holders.
		"increment": func(key, _ string) (string, error) {
			current, err := client.Get(ctx, key)
			if err != nil {
				return "", err
			}
			count, err := strconv.Atoi(string(current.Kvs[0].Value))
			if err == nil {
				_, err = client.Put(ctx, key, strconv.Itoa(count+1))
			}
			return "ok", err
		},

		"hold":    func(key, _ string) (string, error) { return "ok", recipe.NewBarrier(client, key).Hold() },
		"release": func(key, _ string) (string, error) { return "ok", recipe.NewBarrier(client, key).Release() },
		"await":   func(key, _ string) (string, error) { return "ok", recipe.NewBarrier(client, key).Wait() },
		"enqueue": func(name, item string) (string, error) { return "ok", recipe.NewQueue(client, name).Enqueue(item) },
		"dequeue": func(name, _ string) (string, error) { return recipe.NewQueue(client, name).Dequeue() },
	}
}
