// Package utl runs the real etcdutl and the one under test on equal files, and
// compares answers, errors, exit status, and what is in the files afterwards.
package utl
