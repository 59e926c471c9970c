// Package fairness runs the gates of `bench/run neighbours`.
package fairness
