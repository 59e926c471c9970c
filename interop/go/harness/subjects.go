package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// StartSubjects starts a fresh cluster of n servers under test. Unlike a
// member that is alone, each advertises where it listens.
func StartSubjects(tb testing.TB, n int, flags ...string) []*Member {
	tb.Helper()
	return StartCluster(tb, slices.Repeat([]string{Subject()}, n), flags...)
}

// StartCluster is [StartSubjects] with one member for each of these programs.
func StartCluster(tb testing.TB, binaries []string, flags ...string) []*Member {
	tb.Helper()
	var members []*Member
	var peers []string
	for i, binary := range binaries {
		m := NewMember(tb, fmt.Sprintf("m%d", i), binary)
		peer := fmt.Sprintf("http://127.0.0.1:%d", m.PeerPort)
		m.Flags = []string{"--name=" + m.Name, "--initial-advertise-peer-urls=" + peer, "--advertise-client-urls=http://" + m.Endpoint()}
		members, peers = append(members, m), append(peers, m.Name+"="+peer)
	}
	for _, m := range members {
		m.Flags = append(m.Flags, "--initial-cluster="+strings.Join(peers, ","))
		m.Flags = append(m.Flags, flags...)
		m.Launch(tb)
	}
	for _, m := range members {
		m.AwaitReady(tb)
	}
	return members
}

// Endpoints is host:port of each member's client listener, with commas between.
func Endpoints(members []*Member) string {
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.Endpoint())
	}
	return strings.Join(endpoints, ",")
}
