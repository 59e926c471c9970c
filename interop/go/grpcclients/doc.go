// Package grpcclients tests Kvorum with the gRPC libraries of Go, Python and
// Node, each of which has its own implementation of HTTP/2. GrpcJavaTest has
// the same checks for grpc-java. interop/install-clients installs the libraries
// of Python and Node.
package grpcclients
