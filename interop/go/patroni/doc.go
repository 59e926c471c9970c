// Package patroni shows that Patroni, which speaks to etcd by the JSON gateway
// alone, keeps two nodes of PostgreSQL on a cluster: with leases, transactions
// and a watch. It belongs to the long tier, and needs root and Debian's patroni and
// postgresql.
package patroni
