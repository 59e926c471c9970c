package sites

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	roundTrip    = 40 * time.Millisecond
	relayHost    = "127.0.0.2"
	commandLimit = 4 * time.Minute
	allowed      = "--cluster-commands"
)

type site = []*harness.Member

// cluster has TLS on all ports, an encrypted backup and audit logs. Its sites are a round trip apart. The members
// of one site, and all clients, have no delay. A member keeps its command line at each start.
type cluster struct {
	t         *testing.T
	a, b, all site // a begins with the voters, b with the read replicas
	files     certs.Files
	dir       string
	login     []string                     // the flags with which etcdctl signs in
	etcdFlags map[*harness.Member][]string // those of a member's flags that etcd has too
	web       *http.Client
}

// start starts three voters and some read replicas.
func start(t *testing.T, replicas int, flags ...string) *cluster {
	return startWithVoters(t, 3, replicas, flags...)
}

func startWithVoters(t *testing.T, voters, replicas int, flags ...string) *cluster {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd has no cluster commands")
	}
	c := &cluster{t: t, dir: t.TempDir(), etcdFlags: map[*harness.Member][]string{}}
	var err error
	c.files, err = certs.Write(c.dir)
	harness.Must(t, err)
	config, err := c.files.ClientConfig()
	harness.Must(t, err)
	c.web = &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: 10 * time.Second}
	c.writeBackupKey()
	for i := range voters {
		c.a = append(c.a, harness.NewMember(t, fmt.Sprint("a", i+1), harness.Subject()))
	}
	for i := range replicas {
		c.b = append(c.b, harness.NewMember(t, fmt.Sprint("b", i+1), harness.Subject()))
	}
	c.all = slices.Concat(c.a, c.b)
	c.configure(flags)
	c.launch(c.all...)
	c.awaitRoles(c.a, c.b)
	return c
}

func (c *cluster) configure(flags []string) {
	var voters []string
	for _, m := range c.all {
		m.Binary = c.atSite(m, m.Binary)
		harness.StartRelayAt(c.t, fmt.Sprintf("%s:%d", relayHost, m.PeerPort), m.PeerPort, roundTrip)
		peer := fmt.Sprintf("https://%s.site.test:%d", m.Name[:1], m.PeerPort)
		if slices.Contains(c.a, m) {
			voters = append(voters, m.Name+"="+peer)
		}
		m.Flags = []string{
			"--name=" + m.Name, "--max-learners=4", "--initial-advertise-peer-urls=" + peer,
			fmt.Sprintf("--listen-peer-urls=https://127.0.0.1:%d", m.PeerPort),
			"--listen-client-urls=" + url(m), "--advertise-client-urls=" + url(m),
			"--cert-file=" + c.files.Cert, "--key-file=" + c.files.Key,
			"--peer-cert-file=" + c.files.Cert, "--peer-key-file=" + c.files.Key,
			"--peer-trusted-ca-file=" + c.files.CA, "--peer-client-cert-auth",
		}
	}
	store := filepath.Join(c.dir, "backup")
	harness.Must(c.t, os.Mkdir(store, 0o700))
	for _, m := range c.all {
		c.etcdFlags[m] = append(m.Flags, "--initial-cluster="+strings.Join(voters, ","))
		m.Flags = slices.Concat(c.etcdFlags[m], flags, []string{
			"--self-heal", "--backup-url=file://" + store, "--backup-key-file=" + filepath.Join(c.dir, "backup.key"),
			"--audit-log-path=" + filepath.Join(c.dir, m.Name+".audit"),
		})
		if slices.Contains(c.b, m) {
			m.Flags = append(m.Flags, "--read-replica")
		}
	}
}

func (c *cluster) writeBackupKey() {
	key := make([]byte, 32)
	rand.Read(key)
	harness.Must(c.t, os.WriteFile(filepath.Join(c.dir, "backup.key"), []byte(hex.EncodeToString(key)), 0o600))
}

// atSite wraps a program, so that it finds the peers of the other site behind their relays.
func (c *cluster) atSite(m *harness.Member, program string) string {
	own, other := "a", "b"
	if slices.Contains(c.b, m) {
		own, other = other, own
	}
	return harness.NewHosts(c.t, "127.0.0.1 "+own+".site.test", relayHost+" "+other+".site.test").Wrap(c.t, program)
}

func url(m *harness.Member) string { return "https://" + m.Endpoint() }

func urls(members site) (all []string) {
	for _, m := range members {
		all = append(all, url(m))
	}
	return all
}

func (c *cluster) launch(members ...*harness.Member) {
	for _, m := range members {
		m.Launch(c.t)
	}
}

func kill(members ...*harness.Member) {
	for _, m := range members {
		m.Kill()
	}
}

// moveToEtcd stops members, and starts the real etcd on their directories.
func (c *cluster) moveToEtcd(members ...*harness.Member) {
	for _, m := range members {
		m.Terminate(c.t)
		m.Binary, m.Flags = c.atSite(m, harness.Reference()), c.etcdFlags[m]
	}
	c.launch(members...)
	for _, m := range members {
		m.AwaitReady(c.t)
	}
}

func (c *cluster) commandLine(program string, at site, words ...string) []string {
	return slices.Concat([]string{
		program, "--endpoints=" + strings.Join(urls(at), ","),
		"--cacert=" + c.files.CA, "--cert=" + c.files.Cert, "--key=" + c.files.Key,
	}, c.login, words)
}

// run runs the real etcdctl.
func (c *cluster) run(at site, words ...string) harness.Outcome {
	words = append(words, "--dial-timeout=30s", "--command-timeout=30s")
	return harness.Run(commandLimit, "", nil, c.commandLine(harness.Tool("etcdctl"), at, words...)...)
}

func (c *cluster) etcdctl(at site, words ...string) string {
	c.t.Helper()
	return harness.Succeeded(c.t, c.run(at, words...))
}

func (c *cluster) decode(answer any, at site, words ...string) {
	c.t.Helper()
	harness.Must(c.t, json.Unmarshal([]byte(c.etcdctl(at, append(words, "-w=json")...)), answer))
}

// put returns the revision.
func (c *cluster) put(at site, key, value string) int64 {
	c.t.Helper()
	var answer pb.PutResponse
	c.decode(&answer, at, "put", key, value)
	return answer.Header.Revision
}

// mustHave compares all keys and values of each member with the expected ones.
func (c *cluster) mustHave(members site, keysAndValues ...string) {
	c.t.Helper()
	for _, m := range members {
		if got := strings.Fields(c.etcdctl(site{m}, "get", "--prefix", "")); !slices.Equal(got, keysAndValues) {
			c.t.Fatalf("%s has %q, not %q", m.Name, got, keysAndValues)
		}
	}
}

func (c *cluster) clusterCommandLine(at site, words ...string) []string {
	return c.commandLine(harness.SubjectTool("etcdctl"), at, append([]string{"cluster"}, words...)...)
}

// command runs `etcdctl cluster`.
func (c *cluster) command(at site, words ...string) harness.Outcome {
	return harness.Run(commandLimit, "", nil, c.clusterCommandLine(at, words...)...)
}

// carryOut gives a command all endpoints, as an operator does who does not know which members run.
func (c *cluster) carryOut(words ...string) string {
	c.t.Helper()
	o := c.command(c.all, append(words, "--yes")...)
	harness.Succeeded(c.t, o)
	c.t.Logf("cluster %s:\n%s%s", strings.Join(words, " "), o.Stdout, o.Stderr)
	return o.Stdout + o.Stderr
}

func (c *cluster) mustRefuse(at site, why string, words ...string) {
	c.t.Helper()
	o := c.command(at, append(words, "--yes")...)
	if o.Status <= 0 || !strings.Contains(o.Stderr, why) {
		c.t.Fatalf("%q must be refused with %q, but has status %d:\n%s%s", words, why, o.Status, o.Stdout, o.Stderr)
	}
	c.t.Logf("cluster %s: %s", words[0], o.Stderr)
}

// awaitPlan waits until a command is possible: the survivors miss their leader, or the backup has a moment.
func (c *cluster) awaitPlan(words ...string) {
	c.t.Helper()
	harness.Await(c.t, fmt.Sprint("a plan for ", words), func() error {
		if o := c.command(c.all, words...); o.Status != 0 {
			return fmt.Errorf("status %d: %s", o.Status, o.Stderr)
		}
		return nil
	})
}

// awaitBackup writes a key, and waits until the backup has it. It returns the flag that restores this moment.
func (c *cluster) awaitBackup(key, value string) string {
	c.t.Helper()
	moment := "--revision=" + strconv.FormatInt(c.put(c.a, key, value), 10)
	c.awaitPlan("restore", moment)
	return moment
}

func (c *cluster) members(m *harness.Member) (*pb.MemberListResponse, error) {
	o, list := c.run(site{m}, "member", "list", "-w=json"), &pb.MemberListResponse{}
	if o.Status != 0 {
		return nil, fmt.Errorf("member list of %s: %s", m.Name, o.Stderr)
	}
	return list, json.Unmarshal([]byte(o.Stdout), list)
}

// awaitRoles waits until these members are ready, belong to one cluster, and list only each other, in these roles.
func (c *cluster) awaitRoles(voters, replicas site) {
	c.t.Helper()
	members, isReplica := slices.Concat(voters, replicas), map[string]bool{}
	for _, m := range members {
		isReplica[m.Name] = slices.Contains(replicas, m)
	}
	harness.Await(c.t, fmt.Sprint("the replicas ", isReplica), func() error {
		for _, m := range members {
			if death := m.Death(); death != "" {
				c.t.Fatal(death)
			}
		}
		clusterIDs := map[uint64]bool{}
		for _, m := range members {
			if err := c.checkReady(m); err != nil {
				return err
			}
			list, err := c.members(m)
			if err != nil {
				return err
			}
			listed := map[string]bool{}
			for _, member := range list.Members {
				listed[member.Name] = member.IsLearner
			}
			clusterIDs[list.Header.ClusterId] = true
			if len(list.Members) != len(members) || !maps.Equal(listed, isReplica) || len(clusterIDs) > 1 {
				return fmt.Errorf("%s lists %v", m.Name, list)
			}
		}
		return nil
	})
}

func (c *cluster) checkReady(m *harness.Member) error {
	answer, err := c.web.Get(url(m) + "/readyz")
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if text, _ := io.ReadAll(answer.Body); answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s is not ready: %s", m.Name, text)
	}
	return nil
}

// keys is a member's keys with their values, revisions and leases.
func (c *cluster) keys(m *harness.Member) string {
	c.t.Helper()
	var answer struct{ Kvs json.RawMessage }
	c.decode(&answer, site{m}, "get", "--prefix", "")
	return string(answer.Kvs)
}

// mustNotChange checks that an action leaves the IDs, the roles, the keys and the directories alone, and that the
// cluster serves afterwards.
func (c *cluster) mustNotChange(action func()) {
	c.t.Helper()
	state := func() (all []string) {
		for _, m := range c.all {
			list, err := c.members(m)
			harness.Must(c.t, err)
			setAside, _ := filepath.Glob(filepath.Join(m.Dir, "set-aside", "*"))
			all = append(all, fmt.Sprintln(m.Name, list.Header.ClusterId, list.Members, setAside, c.keys(m)))
		}
		return all
	}
	before := state()
	action()
	c.put(c.a, "probe", "1")
	c.etcdctl(c.a, "del", "probe")
	if after := state(); !slices.Equal(before, after) {
		c.t.Fatalf("the cluster has changed from\n%s\nto\n%s", before, after)
	}
}
