package differential

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"kvorum.dev/interop/harness"
)

// page is what a server shows under /metrics: the types of its families, and
// the values of all series.
type page struct {
	types  map[string]string
	values map[string]float64
}

func scrape(t *testing.T, m *harness.Member) page {
	t.Helper()
	p := page{map[string]string{}, map[string]float64{}}
	for line := range strings.Lines(harness.Page(t, m.Endpoint(), "/metrics")) {
		words := strings.Fields(line)
		switch at := strings.LastIndex(line, " "); {
		case strings.HasPrefix(line, "# TYPE "):
			p.types[words[2]] = words[3]
		case !strings.HasPrefix(line, "#"):
			value, err := strconv.ParseFloat(strings.TrimSpace(line[at:]), 64)
			if err != nil {
				t.Fatalf("%s shows %q: %v", m.Name, line, err)
			}
			p.values[line[:at]] = value
		}
	}
	return p
}

// scrapeShared leaves out the requests that only this side was sent.
func scrapeShared(t *testing.T, s *side) page {
	t.Helper()
	const watch = `{grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}`
	p := scrape(t, s.member)
	p.values["grpc_server_msg_received_total"+watch] -= float64(s.askedAgain)
	p.values["etcd_network_client_grpc_received_bytes_total"] -= float64(s.askedAgain * proto.Size(progressRequest))
	return p
}

// own matches the metric names that only Kvorum has.
var own = regexp.MustCompile(`^kvorum_`)

// free are values that two servers need not share: what depends on time, on
// the size of batches and pages, on the runtime, or on the scrapes themselves.
// Alarms: etcd's gauge goes up again with each repeated one. Ranges: etcd
// counts among them what it reads for watchers that want previous values.
// Hashes up to a revision: those that compactions have left need no work there.
var free = regexp.MustCompile(`^(go_|process_|os_fd_|promhttp_|etcd_disk_|etcd_snap_|etcd_debugging_snap_|` +
	`etcd_debugging_disk_|etcd_debugging_store_|etcd_mvcc_db_|etcd_debugging_mvcc_db_compaction_last|` +
	`etcd_debugging_mvcc_db_compaction_pause|etcd_debugging_server_watch_send_loop|etcd_server_go_version|` +
	`etcd_debugging_server_alarms|etcd_mvcc_range_total|etcd_mvcc_hash_rev|etcd_debugging_mvcc_(events|slow_watcher|pending_events)_total|etcd_network_client_grpc_sent|` +
	`etcd_server_(slow_|heartbeat_send_failures|health|proposals_(applied|committed)))`)

// moving are those among them that must move wherever etcd's do.
var moving = regexp.MustCompile(`^etcd_(disk_\w+_(count|total)|mvcc_db_total\w+|mvcc_range_total|` +
	`debugging_mvcc_(events_total|db_compaction_last)|network_client\w+|server_proposals_\w+_total)$`)

// counted tells whether a series is one that both must show with equal values.
func (p page) counted(series string) bool {
	name, _, _ := strings.Cut(series, "{")
	// events and files are sent in as many messages as a server likes
	cut := name == "grpc_server_msg_sent_total" &&
		(strings.Contains(series, `"Watch"`) || strings.Contains(series, `"Snapshot"`))
	if cut || free.MatchString(name) || own.MatchString(name) {
		return false
	}
	for _, suffix := range []string{"_bucket", "_sum"} {
		if family, is := strings.CutSuffix(name, suffix); is && p.types[family] == "histogram" {
			return strings.HasPrefix(name, "etcd_debugging_lease_ttl")
		}
	}
	return true
}

func TestTheSameRequestsAreCountedAlike(t *testing.T) {
	seed, ops := harness.Seed(t), harness.Count(t, "KVORUM_OPS", 1_200, 10_000)
	r := startRun(t, seed)
	watchEverything(t, r.ours) // as the run does on the other side
	for r.operation = 1; r.operation <= ops; r.operation++ {
		r.step()
	}
	r.finish()
	// a server may count a call after it has answered it
	again, deadline := time.Tick(100*time.Millisecond), time.Now().Add(callTimeout)
	for ; ; <-again {
		equal, differences := compareCounts(scrapeShared(t, r.real), scrapeShared(t, r.ours))
		if len(differences) == 0 {
			fmt.Printf("%d series are equal after %d operations\n", equal, ops)
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(strings.Join(differences, "\n"))
		}
	}
}

func compareCounts(real, ours page) (equal int, differences []string) {
	differ := func(format string, args ...any) { differences = append(differences, fmt.Sprintf(format, args...)) }
	for _, name := range slices.Sorted(maps.Keys(real.types)) {
		if ours.types[name] != real.types[name] && name != "etcd_debugging_server_alarms" { // shown while there are some
			differ("%s is a %q, not a %s", name, ours.types[name], real.types[name])
		}
	}
	all := maps.Clone(real.values)
	maps.Copy(all, ours.values)
	for _, series := range slices.Sorted(maps.Keys(all)) {
		if moving.MatchString(series) && real.values[series] != 0 && ours.values[series] == 0 {
			differ("%s stays at 0", series)
		}
		if !real.counted(series) || !ours.counted(series) {
			continue
		}
		want, shown := real.values[series]
		got, shownToo := ours.values[series]
		if got != want || shown != shownToo {
			differ("%s: real %v (%v), ours %v (%v)", series, want, shown, got, shownToo)
		} else {
			equal++
		}
	}
	return equal, differences
}
