package cluster

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/harness"
)

// takes sends the request without etcd's client, which validates URLs first. The new member also has the existing
// member's URL, so no member is added or called.
func takes(t *testing.T, cluster pb.ClusterClient, url string) bool {
	t.Helper()
	_, err := cluster.MemberAdd(t.Context(), &pb.MemberAddRequest{PeerURLs: []string{url, "http://127.0.0.1:2380"}, IsLearner: true})
	said := fmt.Sprint(err)
	if !strings.HasSuffix(said, "given member URLs are invalid") && !strings.HasSuffix(said, "Peer URLs already exists") {
		t.Fatalf("%q: %s", url, said)
	}
	return strings.HasSuffix(said, "exists")
}

// drawURL is a good one with a piece or two put in somewhere.
func drawURL(random *rand.Rand, good []string) string {
	pieces := strings.Split(`:|::|@|u@|%|%25|%41|%lo|[|]|/|?|#|.|0|00|f|x|-|_|+|!|é| |\|"|`+"\t|\x1c|\x00|\u00a0|\u2003", "|")
	url := []rune(good[random.IntN(len(good))])
	for range 1 + random.IntN(2) {
		at := random.IntN(len(url) + 1)
		url = []rune(string(url[:at]) + pieces[random.IntN(len(pieces))] + string(url[at:]))
	}
	return string(url)
}

// What we took and the real etcd does not would end its members.
func TestNoPeerURLIsTakenThatTheRealEtcdRefuses(t *testing.T) {
	real := pb.NewClusterClient(harness.StartReference(t, "--unsafe-no-fsync").Dial(t))
	ours := pb.NewClusterClient(harness.StartSubject(t, "--unsafe-no-fsync").Dial(t))
	good := []string{
		"http://127.0.0.1:1", " https://localhost:1 ", "http://[::1]:1", "http://[::1%25lo]:1", "http://[::ffff:127.0.0.1]:1",
		"http://u:p@localhost:1", "http://:1", "http://localhost:", "http://under_score.invalid:1", "unix://name:1",
		"unix:///no/such/socket",
	}
	for _, url := range good {
		if !takes(t, real, url) || !takes(t, ours, url) {
			t.Errorf("%q is refused", url)
		}
	}
	doubtful := []string{
		"", "localhost", "localhost:1", "http://localhost", "http://localhost:1/", "http://::1:1", "http://[::1]",
		"http://localhost:1:2", "http://u:p@localhost", "http://localhost:port", "http://[::1%lo]:1", "http://é@localhost:1",
		"unix://name:port", "ftp://localhost:1", "http:localhost:1",
	}
	random := rand.New(rand.NewPCG(uint64(harness.Seed(t)), 13))
	for range harness.Count(t, "KVORUM_URLS", 300, 2000) {
		doubtful = append(doubtful, drawURL(random, good))
	}
	for _, url := range doubtful {
		if takes(t, ours, url) && !takes(t, real, url) {
			t.Errorf("%q is taken", url)
		}
	}
}
