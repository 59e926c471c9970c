// Package sites runs `etcdctl cluster restore`, `recover` and `switchover` against two sites of real processes.
package sites
