package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// setupTimeout limits each piece of work that is not measured.
	setupTimeout = 5 * time.Minute
	retryPause   = 10 * time.Millisecond
	putsPerTxn   = 100
	loaders      = 64
	// warmUpRequests are for each member. They make a JVM compile the request path.
	warmUpRequests = 32_000
)

// admin prepares the cluster for the rows. Its commands are:
//
//	load         writes the keys
//	warm         sends small requests to all members
//	auth on|off  enables or disables authentication, with the users root, quiet and noisy
//	clean        removes the keys and leases of the last row, and compacts if that row has left much history
type admin struct {
	target
	loadedBytes int64 // in use after the load
}

func (a *admin) run(command, argument string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), setupTimeout)
	defer cancel()
	config := clientv3.Config{Context: ctx}
	if argument == "off" {
		config.Username, config.Password = "root", password
	}
	client, err := a.client(config)
	if err != nil {
		return "", err
	}
	defer client.Close()
	switch command + " " + argument {
	case "load ":
		err = a.load(ctx, client)
	case "warm ":
		err = a.warm(ctx, client)
	case "auth on":
		err = enableAuth(ctx, client)
	case "auth off":
		_, err = client.AuthDisable(ctx)
	case "clean ":
		err = a.clean(ctx, client)
	default:
		err = errUnknownCommand
	}
	return "", err
}

func (a *admin) load(ctx context.Context, client *clientv3.Client) (err error) {
	if err = a.putAll(ctx, client, a.keys, putsPerTxn, loadedKey); err == nil {
		a.loadedBytes, _, err = a.awaitApplied(ctx, client)
	}
	return err
}

func (a *admin) warm(ctx context.Context, client *clientv3.Client) error {
	return inParallel(warmUpRequests*len(a.urls), func(n int) error {
		op := clientv3.OpGet(loadedKey(n % a.keys))
		if n%8 == 0 {
			op = putAny("v")
		}
		_, err := client.Do(ctx, op)
		return err
	})
}

// loadedKey has the form of a pod's key. Consecutive numbers are in different namespaces.
func loadedKey(n int) string { return fmt.Sprintf("%sns-%02d/pod-%09d", loadedPrefix, n%100, n/100) }

// value begins with random digits, so that a sort by value has work to do.
func (t target) value() string {
	return (fmt.Sprintf("%08x", rand.Uint32()) + strings.Repeat("v", t.valueBytes))[:t.valueBytes]
}

// putAll writes the keys with the numbers below count, perTxn of them in each revision.
func (t target) putAll(ctx context.Context, client *clientv3.Client, count, perTxn int, key func(int) string) error {
	return inParallel((count+perTxn-1)/perTxn, func(txn int) error {
		var puts []clientv3.Op
		for n := txn * perTxn; n < min(count, (txn+1)*perTxn); n++ {
			puts = append(puts, clientv3.OpPut(key(n), t.value()))
		}
		_, err := client.Txn(ctx).Then(puts...).Commit()
		return err
	})
}

// inParallel does the work for each number below count, and returns one of the errors.
func inParallel(count int, work func(int) error) error {
	var next atomic.Int64
	var failure atomic.Pointer[error]
	var running sync.WaitGroup
	for range loaders {
		running.Go(func() {
			for n := int(next.Add(1)) - 1; n < count && failure.Load() == nil; n = int(next.Add(1)) - 1 {
				if err := work(n); err != nil {
					failure.Store(&err)
				}
			}
		})
	}
	running.Wait()
	if err := failure.Load(); err != nil {
		return *err
	}
	return nil
}

func enableAuth(ctx context.Context, client *clientv3.Client) error {
	for _, user := range []string{"root", "quiet", "noisy"} {
		_, err := client.UserAdd(ctx, user, password)
		if errors.Is(err, rpctypes.ErrUserAlreadyExist) {
			continue
		}
		_, roleErr := client.RoleAdd(ctx, user)
		_, userErr := client.UserGrantRole(ctx, user, user)
		prefix, readWrite := "/"+user+"/", clientv3.PermissionType(clientv3.PermReadWrite)
		_, grantErr := client.RoleGrantPermission(ctx, user, prefix, clientv3.GetPrefixRangeEnd(prefix), readWrite)
		if err = errors.Join(err, roleErr, userErr, grantErr); err != nil {
			return err
		}
	}
	_, err := client.AuthEnable(ctx)
	return err
}

// clean tries again after an error, because the members may still be busy with the last row's requests.
func (a *admin) clean(ctx context.Context, client *clientv3.Client) error {
	err := a.cleanOnce(ctx, client)
	for ; err != nil && ctx.Err() == nil; err = a.cleanOnce(ctx, client) {
		time.Sleep(retryPause)
	}
	return err
}

func (a *admin) cleanOnce(ctx context.Context, client *clientv3.Client) error {
	if _, err := client.Delete(ctx, noisyPrefix, clientv3.WithPrefix()); err != nil {
		return err
	}
	leases, err := client.Leases(ctx)
	if err != nil {
		return err
	}
	err = inParallel(len(leases.Leases), func(n int) error {
		_, err := client.Revoke(ctx, leases.Leases[n].ID)
		return except(err, rpctypes.ErrLeaseNotFound)
	})
	if err != nil {
		return err
	}
	usedBytes, revision, err := a.awaitApplied(ctx, client)
	if err != nil || usedBytes < a.loadedBytes*3/2 {
		return err
	}
	_, err = client.Compact(ctx, revision, clientv3.WithCompactPhysical())
	return except(err, rpctypes.ErrCompacted)
}

func except(err, harmless error) error {
	if errors.Is(err, harmless) {
		return nil
	}
	return err
}

// awaitApplied waits until each member has applied all entries that it knows to be committed.
func (a *admin) awaitApplied(ctx context.Context, client *clientv3.Client) (usedBytes, revision int64, err error) {
	for _, url := range a.urls {
		status, err := client.Status(ctx, url)
		for ; err == nil && status.RaftAppliedIndex < status.RaftIndex; status, err = client.Status(ctx, url) {
			time.Sleep(retryPause)
		}
		if err != nil {
			return 0, 0, err
		}
		usedBytes, revision = max(usedBytes, status.DbSizeInUse), max(revision, status.Header.Revision)
	}
	return usedBytes, revision, nil
}
