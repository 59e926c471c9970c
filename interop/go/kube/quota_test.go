package kube

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	smallQuota = "--quota-backend-bytes=16777216"
	configMaps = "/api/v1/namespaces/default/configmaps"
)

func TestAFullStoreWritesAgainByItself(t *testing.T) {
	needsKvorum(t)
	ours := harness.Subject()
	members := harness.StartCluster(t, []string{ours, ours, ours}, smallQuota, "--compact-at-quota")
	// The API server's own compaction runs often, and still cannot end the alarm.
	options := Options{Flags: []string{"--etcd-compaction-interval=15s"}}
	for _, m := range members {
		options.Etcd = append(options.Etcd, "http://"+m.Endpoint())
	}
	store := fillStore(t, Start(t, options))

	refused := time.Now()
	for err := store.update(); err != nil; err = store.update() {
		if time.Since(refused) > 10*time.Minute {
			t.Fatalf("the store is still full: %v", err)
		}
		time.Sleep(2 * time.Second)
	}
	t.Logf("writes were refused for %v", time.Since(refused).Round(time.Second))
	if age := time.Since(store.begun); age < 5*time.Minute {
		t.Errorf("history was compacted after %v", age)
	}
	store.checkObjectsAndWatch()

	for _, m := range members {
		if err := m.Process().AwaitLog("defragmented the database automatically", time.Minute); err != nil {
			t.Errorf("%s: %v", m.Name, err)
		}
	}
	// Its first attempt can name a revision that is gone.
	recovered, err := members[0].Client(t).Status(t.Context(), members[0].Endpoint())
	if err != nil {
		t.Fatal(err)
	}
	harness.Await(t, "the API server's own compaction", func() error {
		if revision := compactRevision(t, members[0]); revision < recovered.Header.Revision {
			return fmt.Errorf("the history begins at revision %d", revision)
		}
		return nil
	})
	store.checkObjectsAndWatch()
}

func TestDoctorsCommandEndsTheAlarmOfAFullStore(t *testing.T) {
	needsKvorum(t)
	files, err := certs.Write(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	m := harness.NewMember(t, "ours", harness.Subject())
	url := "https://" + m.Endpoint()
	m.Flags = []string{
		smallQuota, "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
		"--cert-file=" + files.Cert, "--key-file=" + files.Key, "--trusted-ca-file=" + files.CA, "--client-cert-auth",
	}
	m.Start(t)
	store := fillStore(t, Start(t, Options{Etcd: []string{url}, EtcdTLS: files}))

	etcdctl := harness.SubjectTool("etcdctl")
	report := harness.Run(time.Minute, "", nil,
		etcdctl, "--endpoints="+url, "--cacert="+files.CA, "--cert="+files.Cert, "--key="+files.Key, "doctor")
	finding := regexp.MustCompile(`(?m)^CRITICAL nospace-alarm: .*\n.*--compact-at-quota.*\n  \$ (.*)$`).FindStringSubmatch(report.Stdout)
	if finding == nil {
		t.Fatal(report.Stdout + report.Stderr)
	}
	t.Log(finding[0])
	path := "PATH=" + filepath.Dir(etcdctl) + ":" + os.Getenv("PATH")
	run := harness.Run(time.Minute, "", nil, "env", path, "sh", "-c", finding[1])
	t.Log(run.Stdout + run.Stderr)
	store.checkObjectsAndWatch()
}

func compactRevision(t *testing.T, m *harness.Member) int64 {
	page := harness.Page(t, m.Endpoint(), "/metrics")
	text := regexp.MustCompile(`(?m)^etcd_debugging_mvcc_compact_revision (.*)$`).FindStringSubmatch(page)[1]
	revision, _ := strconv.ParseFloat(text, 64)
	return int64(revision)
}

func needsKvorum(t *testing.T) {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd stays full")
	}
}

// fullStore has small objects that never change, and a large one whose updates have filled the quota.
type fullStore struct {
	t            *testing.T
	api          *APIServer
	begun        time.Time         // before the first update
	objects      map[string]Object // by path
	events       *json.Decoder     // of a watch on the large object from before the first update
	updates      int
	acknowledged []string // the numbers of the updates that the watch has yet to show
}

func fillStore(t *testing.T, api *APIServer) *fullStore {
	s := &fullStore{t: t, api: api, objects: map[string]Object{}}
	for i := range 20 {
		name := fmt.Sprint("small-", i)
		harness.Await(t, "the default namespace", func() error {
			return api.Call("POST", configMaps, Object{"metadata": Object{"name": name}, "data": Object{"name": name}}, nil)
		})
		s.objects[configMaps+"/"+name] = Get[Object](api, configMaps+"/"+name)
	}
	api.Create(configMaps, Object{"metadata": Object{"name": "large"}, "data": Object{"text": strings.Repeat("x", 200_000)}})
	watch, err := api.Open(t.Context(), "GET", configMaps+"?watch=true&timeoutSeconds=1200&fieldSelector=metadata.name=large", nil)
	api.must(err)
	t.Cleanup(func() { watch.Close() })
	s.events = json.NewDecoder(watch)

	s.begun = time.Now()
	for err = s.update(); err == nil && s.updates < 1_000; err = s.update() {
		s.readWatch()
	}
	if err == nil || !strings.Contains(err.Error(), "database space exceeded") {
		t.Fatalf("update %d ended with %v", s.updates, err)
	}
	return s
}

func (s *fullStore) update() error {
	s.updates++
	number := strconv.Itoa(s.updates)
	err := s.api.Call("PATCH", configMaps+"/large", Object{"data": Object{"number": number}}, nil)
	if err == nil {
		s.acknowledged = append(s.acknowledged, number)
	}
	return err
}

// readWatch expects all acknowledged updates. An update that raised the alarm can have taken effect, too.
func (s *fullStore) readWatch() {
	s.t.Helper()
	for len(s.acknowledged) > 0 {
		var event struct {
			Type   string
			Object struct {
				Message string
				Data    struct{ Number string }
			}
		}
		if err := s.events.Decode(&event); err != nil || event.Type == "ERROR" {
			s.t.Fatalf("the watch has ended before update %s: %v %s", s.acknowledged[0], err, event.Object.Message)
		}
		if event.Object.Data.Number == s.acknowledged[0] {
			s.acknowledged = s.acknowledged[1:]
		}
	}
}

// checkObjectsAndWatch writes once more. The API server would end the watch if its cache had to list again.
func (s *fullStore) checkObjectsAndWatch() {
	s.t.Helper()
	s.api.must(s.update())
	s.readWatch()
	for path, before := range s.objects {
		if now := Get[Object](s.api, path); !reflect.DeepEqual(now, before) {
			s.t.Errorf("%s was %v, and is %v", path, before, now)
		}
	}
}
