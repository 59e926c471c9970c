// Package cases shows that what once went wrong with real users' data and
// habits stays right. It opens the data directories in tests/released and in
// testdata, and has the regression tests that fit no other package.
package cases
