// Package gateway sends the same seeded HTTP requests to the JSON gateway of the
// real etcd and to that of the server under test, and compares status, headers
// and bodies.
//
// A request is a path and a JSON object of its message's fields, in either
// spelling, with values that fit, do not fit, or are no JSON at all. Bodies are
// compared as JSON, because etcd puts blanks into it at random, and does so with
// its own messages about JSON, too. Not compared are terms, sizes and indexes.
//
// Fixed requests compare the size limits and the shape of errors, in each way in
// which clients send a request.
//
//	KVORUM_SEED      reruns one run
//	KVORUM_REQUESTS  number of requests, default 1,000; in the long tier 10,000
package gateway
