// Package monitoring shows that the dashboard and the alerts of dist/share, and
// the dashboard that etcd publishes, work on what a real Prometheus scrapes from
// a cluster. It belongs to the long tier, and needs Prometheus.
package monitoring
