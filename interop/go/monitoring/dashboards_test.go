package monitoring

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// variables fills in what Grafana would.
var variables = strings.NewReplacer("$job", "etcd", "$__rate_interval", "5m")

// queriesOfEtcd are those of both dashboards in contrib/mixin of etcd, less the
// labels that choose a cluster.
var queriesOfEtcd = []string{
	`sum(etcd_server_has_leader)`,
	`changes(etcd_server_leader_changes_seen_total[1d])`,
	`sum(etcd_server_proposals_pending)`,
	`sum(rate(etcd_server_proposals_failed_total[5m]))`,
	`sum(rate(etcd_server_proposals_committed_total[5m]))`,
	`sum(rate(etcd_server_proposals_applied_total[5m]))`,
	`sum(rate(grpc_server_started_total{grpc_type="unary"}[5m]))`,
	`sum(rate(grpc_server_handled_total{grpc_type="unary",
		grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))`,
	openStreams("Watch"),
	openStreams("Lease"),
	`etcd_mvcc_db_total_size_in_bytes`,
	`process_resident_memory_bytes`,
	`rate(etcd_network_client_grpc_received_bytes_total[5m])`,
	`rate(etcd_network_client_grpc_sent_bytes_total[5m])`,
	`sum by (instance) (rate(etcd_network_peer_received_bytes_total[5m]))`,
	`sum by (instance) (rate(etcd_network_peer_sent_bytes_total[5m]))`,
	slowest("etcd_disk_wal_fsync_duration_seconds"),
	slowest("etcd_disk_backend_commit_duration_seconds"),
	slowest("etcd_network_peer_round_trip_time_seconds"),
}

func openStreams(service string) string {
	labels := `{grpc_service="etcdserverpb.` + service + `",grpc_type="bidi_stream"}`
	return "sum(grpc_server_started_total" + labels + ") - sum(grpc_server_handled_total" + labels + ")"
}

func slowest(histogram string) string {
	return "histogram_quantile(0.99, sum by (instance, le) (rate(" + histogram + "_bucket[5m])))"
}

func queriesOfOurs(t *testing.T) (queries []string) {
	t.Helper()
	text, err := os.ReadFile(shipped("dashboard.json"))
	harness.Must(t, err)
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	harness.Must(t, json.Unmarshal(text, &dashboard))
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, variables.Replace(target.Expr))
		}
	}
	if len(queries) == 0 {
		t.Fatal("the dashboard asks nothing")
	}
	return queries
}

func TestEveryQueryOfEtcdsDashboardAndOfOursHasData(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "prometheus")
	t.Parallel()
	members := startMembers(t)
	p, client := scrape(t, members), members[0].Client(t)
	for _, query := range append(queriesOfOurs(t), queriesOfEtcd...) {
		if harness.SubjectIsReal() && strings.Contains(query, "kvorum_") {
			continue
		}
		harness.Await(t, query, func() error {
			// Rates need something to happen between two scrapes.
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			if _, err := client.Put(ctx, "key", "value"); err != nil {
				return err
			}
			return p.yields(query)
		})
	}
}
