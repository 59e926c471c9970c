// Package patroni shows that Patroni, which speaks to etcd by the JSON gateway
// alone, keeps two nodes of PostgreSQL on a cluster: with leases, transactions
// and a watch. Skipped without Debian's patroni and postgresql, and without root.
package patroni
