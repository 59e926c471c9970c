package monitoring

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/harness"
)

var metricName = regexp.MustCompile(`\b(etcd|grpc_server|kvorum|process)_\w+`)

func TestEachAlertFiresInItsTroubleAndInNoOther(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "promtool")
	if o := harness.Run(patience, "", nil, "promtool", "test", "rules", "testdata/troubles.yml", "testdata/healing.yml", "testdata/backup.yml", "testdata/quotas.yml", "testdata/delays.yml"); o.Status != 0 {
		t.Errorf("status %d\n%s%s", o.Status, o.Stdout, o.Stderr)
	}
}

// An alert that takes minutes to fire counts here once it is pending.
func TestAlertsFollowAClusterIntoTrouble(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "prometheus")
	t.Parallel()
	members := startMembers(t)
	p := scrape(t, members)
	p.await(t, `absent(ALERTS{severity="critical"})`)

	alarm(t, members[0], pb.AlarmRequest_ACTIVATE)
	p.await(t, `ALERTS{alertname="EtcdAlarmRaised", alarm_type="NOSPACE", alertstate="firing"}`)
	mustHaveAllThatAlertsRead(t, p)
	alarm(t, members[0], pb.AlarmRequest_DEACTIVATE)
	p.await(t, `absent(ALERTS{alertname="EtcdAlarmRaised"})`)

	members[0].Kill()
	p.await(t, fmt.Sprintf(`ALERTS{alertname="EtcdMemberDown", instance=%q}`, members[0].Endpoint()))
	members[1].Kill()
	p.await(t, `ALERTS{alertname="EtcdClusterLeaderless"}`)
	members[0].Start(t)
	p.await(t, `absent(ALERTS{alertname="EtcdClusterLeaderless"})`)
}

// mustHaveAllThatAlertsRead finds the rule that is silent for good, because no
// member has a metric of that name.
func mustHaveAllThatAlertsRead(t *testing.T, p prometheus) {
	t.Helper()
	rules, err := os.ReadFile(shipped("alerts.yml"))
	harness.Must(t, err)
	for _, name := range metricName.FindAllString(string(rules), -1) {
		if !harness.SubjectIsReal() || !strings.HasPrefix(name, "kvorum_") {
			p.await(t, name)
		}
	}
}

func alarm(t *testing.T, m *harness.Member, action pb.AlarmRequest_AlarmAction) {
	t.Helper()
	maintenance := pb.NewMaintenanceClient(m.Dial(t))
	harness.Await(t, "the alarm to change", func() error {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		_, err := maintenance.Alarm(ctx, &pb.AlarmRequest{Action: action, MemberID: 1, Alarm: pb.AlarmType_NOSPACE})
		return err
	})
}
