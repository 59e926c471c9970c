// Package secure compares TLS with the real etcd: which clients each accepts, certificates that one creates and the
// other reuses, and mixed clusters whose members trust each other by certificate.
package secure
