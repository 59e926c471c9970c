package chart

import (
	"context"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"kvorum.dev/interop/harness"
)

const (
	clusterDomain = "k8s.test"
	serviceDomain = namespace + ".svc." + clusterDomain

	// dnsCacheTime is how long an old address or a missing name is repeated.
	dnsCacheTime = 3 * time.Second
)

// nameServer serves the A records of the EndpointSlices, and no PTR records.
// There is no kube-proxy, so a service's name has the addresses of its endpoints.
type nameServer struct {
	records atomic.Pointer[map[string][]netip.Addr]
}

// startNameServer also makes this process use the server.
func startNameServer(t *testing.T) *nameServer {
	socket, err := net.ListenPacket("udp", nodeIP+":53")
	harness.Must(t, err)
	t.Cleanup(func() { socket.Close() })
	net.DefaultResolver.PreferGo = true
	net.DefaultResolver.Dial = func(context.Context, string, string) (net.Conn, error) { return net.Dial("udp", nodeIP+":53") }
	s := &nameServer{}
	s.records.Store(&map[string][]netip.Addr{})
	go s.serve(socket)
	return s
}

func (s *nameServer) sync(api *apiServer) {
	type endpointSlice struct {
		Metadata  metadata
		Endpoints []struct {
			Addresses  []netip.Addr
			Hostname   string
			Conditions struct{ Ready bool }
		}
	}
	records := map[string][]netip.Addr{}
	for _, slice := range list[endpointSlice](api, inGroup("discovery.k8s.io")+"/endpointslices") {
		service := slice.Metadata.Labels["kubernetes.io/service-name"] + "." + serviceDomain + "."
		for _, endpoint := range slice.Endpoints {
			if endpoint.Conditions.Ready {
				records[service] = append(records[service], endpoint.Addresses...)
				records[endpoint.Hostname+"."+service] = endpoint.Addresses
			}
		}
	}
	s.records.Store(&records)
}

func (s *nameServer) serve(socket net.PacketConn) {
	cache, expiry := map[string][]netip.Addr{}, map[string]time.Time{}
	buffer := make([]byte, 1500)
	for {
		size, caller, err := socket.ReadFrom(buffer)
		if err != nil {
			return
		}
		var query dnsmessage.Message
		if query.Unpack(buffer[:size]) != nil || len(query.Questions) != 1 {
			continue
		}
		name := query.Questions[0].Name.String()
		if time.Now().After(expiry[name]) {
			cache[name], expiry[name] = (*s.records.Load())[name], time.Now().Add(dnsCacheTime)
		}
		if packet, err := answer(query, cache[name]).Pack(); err == nil {
			socket.WriteTo(packet, caller)
		}
	}
}

func answer(query dnsmessage.Message, addresses []netip.Addr) *dnsmessage.Message {
	question := query.Questions[0]
	message := &dnsmessage.Message{
		Header:    dnsmessage.Header{ID: query.ID, Response: true, Authoritative: true, RecursionAvailable: true},
		Questions: query.Questions,
	}
	if len(addresses) == 0 {
		message.RCode = dnsmessage.RCodeNameError
	}
	if question.Type == dnsmessage.TypeA {
		header := dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class}
		for _, address := range addresses {
			message.Answers = append(message.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: address.As4()}})
		}
	}
	return message
}
