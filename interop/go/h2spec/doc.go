// Package h2spec runs h2spec, a conformance suite for HTTP/2 servers, against
// the client ports of etcd and of Kvorum.
package h2spec
