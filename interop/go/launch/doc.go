// Package launch shows that the program starts wherever its users put it: from
// the archive, on a machine that has nothing and lets it write nowhere; as a
// container and as a unit of systemd; and from a checkout, where it is built
// first, and again when that is due.
//
// The checkouts here are small, and Maven is a script that takes the build of
// this repository for the result: what it would really do is tested by all
// other packages, which run the outcome.
package launch
