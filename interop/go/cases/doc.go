// Package cases shows that what once went wrong with real users' data and
// habits stays right. It opens the data directories in tests/released, and runs
// the scripts and opens the data directories in ../shared, if that folder exists.
package cases
