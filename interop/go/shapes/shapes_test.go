package shapes

import (
	"context"
	"fmt"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A shape makes the write with a number. Several numbers are written at a time.
type shape struct {
	name    string
	isQuick bool
	writers int
	write   func(ctx context.Context, c *clientv3.Client, n int) error
}

const (
	prefix   = "/data/"
	batch    = 1_000
	oneLease = clientv3.LeaseID(7)
	longTTL  = 100_000
)

var shapes = []shape{
	{"one hot key", false, 200, func(ctx context.Context, c *clientv3.Client, _ int) error {
		_, err := c.Put(ctx, prefix+"hot", "12345678")
		return err
	}},
	{"few hot keys", true, 2, puts(batch, func(_, i int) string { return fmt.Sprint(prefix, i) })},
	{"many keys", true, 2, puts(batch, scattered)},
	{"keys that are put twice", false, 2, puts(batch, func(n, i int) string { return ordered(n/2, i) })},
	{"keys that are put four times", false, 2, puts(batch, func(n, i int) string { return ordered(n/4, i) })},
	{"long keys", false, 2, puts(50, func(n, i int) string { return scattered(n, i) + strings.Repeat("k", 3_000) })},
	{"long common prefixes", true, 2, puts(100, func(n, i int) string {
		return prefix + strings.Repeat("k", 1_500) + scattered(n, i) + strings.Repeat("s", 100)
	})},
	{"long keys that differ at the end", true, 2, puts(50, func(n, i int) string {
		return prefix + strings.Repeat("k", 5_000) + scattered(n, i)
	})},
	{"large transactions", false, 1, puts(30_000, scattered)},
	{"tombstones", false, 2, func(ctx context.Context, c *clientv3.Client, n int) error {
		if err := puts(batch, ordered)(ctx, c, n); err != nil {
			return err
		}
		_, err := c.Delete(ctx, ordered(n, 0), clientv3.WithRange(ordered(n, batch)))
		return err
	}},
	{"many leases", false, 200, func(ctx context.Context, c *clientv3.Client, _ int) error {
		_, err := c.Grant(ctx, longTTL)
		return err
	}},
	{"many keys on one lease", false, 2, puts(batch, scattered, clientv3.WithLease(oneLease))},
	{"many users and roles", true, 2, func(ctx context.Context, c *clientv3.Client, n int) error {
		name := fmt.Sprint(n, strings.Repeat("n", 4_000))
		if _, err := c.RoleAdd(ctx, name); err != nil {
			return err
		}
		if _, err := c.RoleGrantPermission(ctx, name, name, "", clientv3.PermissionType(clientv3.PermRead)); err != nil {
			return err
		}
		if _, err := c.UserAddWithOptions(ctx, name, "", &clientv3.UserAddOptions{NoPassword: true}); err != nil {
			return err
		}
		_, err := c.UserGrantRole(ctx, name, name)
		return err
	}},
}

// puts writes count keys in one transaction.
func puts(count int, key func(n, i int) string, options ...clientv3.OpOption) func(context.Context, *clientv3.Client, int) error {
	return func(ctx context.Context, c *clientv3.Client, n int) error {
		ops := make([]clientv3.Op, count)
		for i := range ops {
			ops[i] = clientv3.OpPut(key(n, i), "v", options...)
		}
		_, err := c.Txn(ctx).Then(ops...).Commit()
		return err
	}
}

func ordered(n, i int) string { return fmt.Sprintf("%s%07d/%05d", prefix, n, i) }

func scattered(n, i int) string {
	return fmt.Sprintf("%s%016x", prefix, (uint64(n)<<20|uint64(i))*0x9e3779b97f4a7c15)
}
