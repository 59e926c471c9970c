package traffic

import (
	"bytes"
	"compress/flate"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
)

// busyResources get their own rows in the report.
var busyResources = []string{"pods", "minions", "leases", "events"}

type row struct{ phase, form, resource, detail string }

type tally struct {
	count         int
	sizes         []int
	deflatedBytes int
	valueBytes    int
}

// recorder is a gRPC proxy that counts the requests which it passes on to etcd.
type recorder struct {
	url  string
	etcd *grpc.ClientConn

	mutex        sync.Mutex
	phase        string
	rows         map[row]*tally
	connections  map[string]bool
	watchStreams int
}

func startRecorder(t *testing.T, etcd *grpc.ClientConn) *recorder {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &recorder{url: "http://" + listener.Addr().String(), etcd: etcd, phase: "start",
		rows: map[row]*tally{}, connections: map[string]bool{}}
	server := grpc.NewServer(grpc.UnknownServiceHandler(r.forward))
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return r
}

// forward passes on one call. An Empty keeps all fields of any message as unknown fields.
func (r *recorder) forward(_ any, client grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(client)
	r.noteCall(client.Context(), method)
	headers, _ := metadata.FromIncomingContext(client.Context())
	etcd, err := r.etcd.NewStream(metadata.NewOutgoingContext(client.Context(), headers),
		&grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	if err != nil {
		return err
	}
	go func() {
		defer etcd.CloseSend()
		for message := new(emptypb.Empty); client.RecvMsg(message) == nil && etcd.SendMsg(message) == nil; {
			encoded, _ := proto.Marshal(message)
			r.note(describe(method, encoded))
			message = new(emptypb.Empty)
		}
	}()
	for {
		message := new(emptypb.Empty)
		if err := etcd.RecvMsg(message); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := client.SendMsg(message); err != nil {
			return err
		}
	}
}

func (r *recorder) noteCall(ctx context.Context, method string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	from, _ := peer.FromContext(ctx)
	r.connections[from.Addr.String()] = true
	if strings.HasSuffix(method, "/Watch") {
		r.watchStreams++
	}
}

func (r *recorder) note(q request) {
	resource, _, _ := strings.Cut(strings.TrimPrefix(string(q.key), "/registry/"), "/")
	if !slices.Contains(busyResources, resource) {
		resource = "other"
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	key := row{r.phase, q.form, resource, q.detail}
	if r.rows[key] == nil {
		r.rows[key] = &tally{}
	}
	counted := r.rows[key]
	counted.count++
	if len(q.value) > 0 {
		counted.sizes = append(counted.sizes, len(q.value))
		counted.valueBytes += len(q.value)
		counted.deflatedBytes += deflatedSize(q.value)
	}
}

func deflatedSize(value []byte) int {
	var deflated bytes.Buffer
	writer, _ := flate.NewWriter(&deflated, flate.DefaultCompression)
	writer.Write(value)
	writer.Close()
	return deflated.Len()
}

func (r *recorder) beginPhase(name string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.phase = name
}

// forms counts the requests of all phases.
func (r *recorder) forms() map[string]int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	forms := map[string]int{}
	for key, counted := range r.rows {
		forms[key.form] += counted.count
	}
	return forms
}

func (r *recorder) report() string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	var text strings.Builder
	fmt.Fprintf(&text, "%d connections, %d watch streams\n", len(r.connections), r.watchStreams)
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "phase\tform\tresource\t\tcount\tvalue bytes: least, median, most\tdeflated")
	byText := func(a, b row) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
	for _, key := range slices.SortedFunc(maps.Keys(r.rows), byText) {
		counted := r.rows[key]
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d\t", key.phase, key.form, key.resource, key.detail, counted.count)
		if sizes := slices.Sorted(slices.Values(counted.sizes)); len(sizes) > 0 {
			fmt.Fprintf(table, "%d, %d, %d\t%d %%", sizes[0], sizes[len(sizes)/2], sizes[len(sizes)-1],
				100*counted.deflatedBytes/counted.valueBytes)
		}
		fmt.Fprintln(table)
	}
	table.Flush()
	return text.String()
}
