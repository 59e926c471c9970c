package monitoring

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const patience = 2 * time.Minute

// A scrape may take no longer than the interval, so a busy machine loses some.
const configuration = `
global: {scrape_interval: 2s, evaluation_interval: 1s}
rule_files: [%q]
scrape_configs:
  - job_name: etcd
    static_configs:
      - targets: [%s]
`

// prometheus is the address of one that runs.
type prometheus string

// shipped is the path of a file that the archive has in share.
func shipped(name string) string { return filepath.Join(harness.Root(), "dist", "share", name) }

// startMembers starts three members. Kvorum gets a backup, without which it lacks some metrics.
func startMembers(t *testing.T) []*harness.Member {
	t.Helper()
	if harness.SubjectIsReal() {
		return harness.StartSubjects(t, 3)
	}
	quotas := filepath.Join(t.TempDir(), "quotas.yaml")
	harness.Must(t, os.WriteFile(quotas, []byte("quotas: [{prefix: /limited/, keys: 10, bytes: 1Mi}]"), 0o644))
	return harness.StartSubjects(t, 3, "--backup-url=file://"+t.TempDir(), "--quota-file="+quotas)
}

// scrape starts a Prometheus with our alerts, and waits until it has reached all members.
func scrape(t *testing.T, members []*harness.Member) prometheus {
	t.Helper()
	dir, address := t.TempDir(), harness.ReserveAddress(t)
	file := filepath.Join(dir, "prometheus.yml")
	harness.Must(t, os.WriteFile(file, fmt.Appendf(nil, configuration, shipped("alerts.yml"), harness.Endpoints(members)), 0o644))
	process := harness.Launch(t, []string{
		"prometheus", "--config.file=" + file, "--storage.tsdb.path=" + filepath.Join(dir, "data"), "--web.listen-address=" + address,
	}, nil, filepath.Join(dir, "log"))
	if err := process.AwaitLog("Server is ready", patience); err != nil {
		t.Fatalf("%v\n%s", err, process.Output())
	}
	p := prometheus(address)
	p.await(t, fmt.Sprintf("sum(up) == %d", len(members)))
	return p
}

// get reads what a path of the HTTP API answers into data.
func (p prometheus) get(path string, data any) error {
	client := http.Client{Timeout: patience}
	response, err := client.Get("http://" + string(p) + "/api/v1/" + path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer := struct {
		Error string
		Data  any
	}{Data: data}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return err
	}
	if answer.Error != "" {
		return errors.New(answer.Error)
	}
	return nil
}

// yields objects unless a query has a number to draw, which the quantile of a
// histogram that never moves has not.
func (p prometheus) yields(query string) error {
	var data struct{ Result []struct{ Value [2]any } }
	if err := p.get("query?query="+url.QueryEscape(query), &data); err != nil {
		return err
	}
	for _, sample := range data.Result {
		if value := sample.Value[1]; value != "NaN" && value != "+Inf" {
			return nil
		}
	}
	return fmt.Errorf("no number in %v", data.Result)
}

// await waits until a query yields a number.
func (p prometheus) await(t *testing.T, query string) {
	t.Helper()
	harness.Await(t, query, func() error { return p.yields(query) })
}
