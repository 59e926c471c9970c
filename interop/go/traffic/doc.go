// Package traffic records what a real kube-apiserver sends to etcd, and compares it with the table of
// `bench/run kubernetes` in bench/README.md. `go test -v` prints the recording.
package traffic
