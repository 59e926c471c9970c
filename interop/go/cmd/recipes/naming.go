package main

import (
	"context"
	"encoding/json"
	"net"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// namingCommands serve and call a gRPC method whose answer is "ID@AUTHORITY".
func namingCommands(session *concurrency.Session) map[string]command {
	client, ctx := session.Client(), context.Background()
	channels := map[string]*grpc.ClientConn{}
	withManager := func(run func(manager endpoints.Manager, prefix, value string) (string, error)) command {
		return func(service, value string) (string, error) {
			manager, err := endpoints.NewManager(client, service)
			if err != nil {
				return "", err
			}
			return run(manager, service+"/", value)
		}
	}
	return map[string]command{
		// The value is "ID METADATA_AS_JSON".
		"serve": withManager(func(manager endpoints.Manager, prefix, value string) (string, error) {
			id, text, _ := strings.Cut(value, " ")
			address, err := serve(id)
			if err != nil {
				return "", err
			}
			endpoint := endpoints.Endpoint{Addr: address, Metadata: json.RawMessage(text)}
			return "ok", manager.AddEndpoint(ctx, prefix+id, endpoint, clientv3.WithLease(session.Lease()))
		}),
		// The server keeps running.
		"deregister": withManager(func(manager endpoints.Manager, prefix, id string) (string, error) {
			return "ok", manager.DeleteEndpoint(ctx, prefix+id)
		}),
		"metadata": withManager(func(manager endpoints.Manager, prefix, id string) (string, error) {
			all, err := manager.List(ctx)
			if err != nil {
				return "", err
			}
			text, err := json.Marshal(all[prefix+id].Metadata)
			return string(text), err
		}),
		"call": func(target, _ string) (_ string, err error) {
			if channels[target] == nil {
				if channels[target], err = newChannel(client, target); err != nil {
					return "", err
				}
			}
			var answer wrapperspb.StringValue
			err = channels[target].Invoke(ctx, "/test.Identity/Get", wrapperspb.String(""), &answer)
			return answer.Value, err
		},
	}
}

func serve(id string) (address string, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		if err := stream.RecvMsg(&wrapperspb.StringValue{}); err != nil {
			return err
		}
		authority := metadata.ValueFromIncomingContext(stream.Context(), ":authority")[0]
		return stream.SendMsg(wrapperspb.String(id + "@" + authority))
	}))
	go server.Serve(listener)
	return listener.Addr().String(), nil
}

func newChannel(client *clientv3.Client, target string) (*grpc.ClientConn, error) {
	builder, err := resolver.NewBuilder(client)
	if err != nil {
		return nil, err
	}
	return grpc.NewClient(target,
		grpc.WithResolvers(builder),
		grpc.WithNoProxy(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingPolicy":"round_robin"}`))
}
