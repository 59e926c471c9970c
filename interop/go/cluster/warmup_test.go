package cluster

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

const (
	warmingUp = "warming up before serving clients"
	serving   = "ready to serve client requests"
)

// readiness is the status of /readyz on a metrics port.
func readiness(t *testing.T, port int) int {
	t.Helper()
	response, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/readyz", port))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode
}

// restartWarmingUp restarts a member, and returns when it has begun to warm up.
func restartWarmingUp(t *testing.T, m *harness.Member, flags ...string) {
	t.Helper()
	m.Terminate(t)
	m.Flags = append(append(m.Flags, "--warm-up-timeout=10m"), flags...)
	if err := m.Launch(t).AwaitLog(warmingUp, patience); err != nil {
		t.Fatalf("%v\n%s", err, m.LogTail(20))
	}
}

func TestAReturningMemberWarmsUpUntilItsClusterNeedsIt(t *testing.T) {
	members := found(t, harness.Subject(), harness.Reference(), harness.Reference())
	ours, metricsPort := members[0], harness.ReservePort(t)
	restartWarmingUp(t, ours, fmt.Sprintf("--listen-metrics-urls=http://127.0.0.1:%d", metricsPort))
	if status := readiness(t, metricsPort); status != http.StatusServiceUnavailable {
		t.Errorf("/readyz is %d during the warm-up", status)
	}

	members[2].Kill()
	ours.AwaitReady(t)
	if err := ours.Process().AwaitLog(`"when":"before serving"`, patience); err != nil {
		t.Fatalf("%v\n%s", err, ours.LogTail(20))
	}
	log := ours.Process().Output()
	if !strings.Contains(log, `"complete":false`) {
		t.Errorf("the warm-up went on although the cluster needed the member:\n%s", ours.LogTail(20))
	}
	if strings.Count(log, serving) != 1 || strings.Contains(log, "throw-away") {
		t.Errorf("the log has lines of the throw-away cluster:\n%s", log)
	}
	mustAgree(t, members[:2])
}

func TestByDefaultAReturningMemberServesAtOnce(t *testing.T) {
	harness.LongTier(t) // the other tiers turn the warm-up off
	ours := found(t, harness.Subject(), harness.Reference(), harness.Reference())[0]
	ours.Terminate(t)
	ours.Launch(t)
	ours.AwaitReady(t)
	if strings.Contains(ours.Process().Output(), warmingUp) {
		t.Errorf("it has kept its clients waiting:\n%s", ours.LogTail(20))
	}
}

func TestASignalStopsAMemberThatIsWarmingUp(t *testing.T) {
	harness.LongTier(t)
	ours := found(t, harness.Subject(), harness.Reference(), harness.Reference())[0]
	restartWarmingUp(t, ours)
	ours.Terminate(t)
	if log := ours.Process().Output(); strings.Contains(log, serving) || !strings.Contains(log, "closed etcd server") {
		t.Errorf("no orderly stop before serving:\n%s", ours.LogTail(20))
	}
}

func TestAWholeWarmUpLeavesNoKey(t *testing.T) {
	harness.LongTier(t)
	members := found(t, harness.Subject(), harness.Reference(), harness.Reference())
	ours := members[0]
	restartWarmingUp(t, ours)
	ours.AwaitReady(t)
	if !strings.Contains(ours.Process().Output(), `"complete":true`) {
		t.Errorf("it serves before the warm-up is complete:\n%s", ours.LogTail(20))
	}
	if keys := etcdctl(t, ours, "get", "", "--from-key"); keys != "" {
		t.Errorf("the cluster has keys:\n%s", keys)
	}
}

func TestALoneMemberServesAtOnceAndWarmsUpWhileIdle(t *testing.T) {
	harness.LongTier(t)
	ours := harness.StartSubject(t, "--warm-up-timeout=10m")
	if err := ours.Process().AwaitLog(`"when":"while idle"`, 4*patience); err != nil {
		t.Fatalf("%v\n%s", err, ours.LogTail(20))
	}
	if log := ours.Process().Output(); strings.Contains(log, warmingUp) || !strings.Contains(log, `"complete":true`) {
		t.Errorf("it did not serve first and then complete its warm-up:\n%s", ours.LogTail(20))
	}
}
