package main

import (
	"context"
	"fmt"
	"math"
	"net/http"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
)

const putsPerTxn = 100

// fill puts the value to every key.
func (c cluster) fill(keys int, value string) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	for first := 0; first < keys && err == nil; first += putsPerTxn {
		var puts []clientv3.Op
		for n := first; n < min(keys, first+putsPerTxn); n++ {
			puts = append(puts, clientv3.OpPut(key(n), value))
		}
		_, err = client.Txn(ctx).Then(puts...).Commit()
	}
	return err
}

// handshakes gets /version from the first member, each time on a new connection.
// The TLS configuration has no session cache, so no session is resumed.
func (c cluster) handshakes(count int) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: c.tls.Clone(), DisableKeepAlives: true}}
	for ; count > 0 && err == nil; count-- {
		err = get(ctx, client, c.urls[0]+"/version")
	}
	return err
}

// list reads all keys in one response, on a new connection. It does not decode
// the response, because that would add to the measured time.
func (c cluster) list(bytesMin int) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	request := &pb.RangeRequest{Key: []byte(keyPrefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(keyPrefix))}
	_, err = pb.NewKVClient(client.ActiveConnection()).Range(ctx, request,
		grpc.MaxCallRecvMsgSize(math.MaxInt32), grpc.ForceCodecV2(sizeCheck{encoding.GetCodecV2("proto"), bytesMin}))
	return err
}

// sizeCheck is a codec that only checks the size of a response.
type sizeCheck struct {
	encoding.CodecV2
	bytesMin int
}

func (s sizeCheck) Unmarshal(response mem.BufferSlice, _ any) error {
	if response.Len() < s.bytesMin {
		return fmt.Errorf("the response has %d bytes, and the values have %d", response.Len(), s.bytesMin)
	}
	return nil
}
