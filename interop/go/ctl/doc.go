// Package ctl drives the real etcdctl and ours against the real etcd and the
// server under test with the same command lines, and compares standard output,
// standard error and exit status.
//
// [step] is one command that ends by itself; [session] is one that runs until
// it is interrupted (watch, lock, elect, keep-alive). All are performed by
// [pairs] of a tool and a server side by side, so that revisions, ids and
// hashes stay equal and are compared as they are. Masked are only ports, times,
// sizes, raft indexes and lease ids that a server draws itself. Of what two
// different tools say, their [essence] is compared.
//
// The long tier runs every command line on every pair. Other runs take a fixed
// sample: see [pairs.sample].
//
//	KVORUM_ONE_LINE_IN  size of the sample, default 4; in the long tier 1, which is all
package ctl
