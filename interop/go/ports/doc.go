// Package ports compares the life of a connection on each kind of client port.
//
// etcd serves a plain port and a gRPC-only port with grpc-go. It serves a TLS
// port that also carries HTTP with Go's HTTP server, which has other rules.
// Kvorum must serve every client that etcd serves, also during a stop.
package ports
