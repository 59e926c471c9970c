package launch

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"kvorum.dev/interop/harness"
)

// playground is bin/cluster beside the server under test, with data of its own.
// bin/cluster uses etcd's usual ports, so it runs in a network namespace of its own.
type playground struct {
	t       *testing.T
	home    string
	network string // the path of the namespace
}

func newPlayground(t *testing.T) playground {
	harness.Needs(t, "curl", "ip", "nsenter", "pgrep")
	harness.NeedsNamespaces(t)
	home := openDir(t)
	holder := harness.Launch(t, []string{"unshare", "--net", "sh", "-c", "ip link set lo up && echo ready && exec sleep infinity"},
		nil, filepath.Join(t.TempDir(), "log"))
	harness.Must(t, holder.AwaitLog("ready", patience))
	sh(t, `
mkdir "$2/bin"
cp "$1/bin/cluster" "$2/bin"
printf '#!/bin/sh\nexec "%s" "$@"\n' "$3" >"$2/bin/etcd"
chmod +x "$2/bin/etcd"`, harness.Root(), home, harness.Subject())
	return playground{t, home, fmt.Sprintf("/proc/%d/ns/net", holder.Pid())}
}

// inside is a command line that runs another in the playground's network.
func (p playground) inside(commandLine ...string) []string {
	return append([]string{"nsenter", "--net=" + p.network}, commandLine...)
}

// start starts it and waits until it serves.
func (p playground) start(variables ...string) (cluster *harness.Process, endpoints string) {
	p.t.Helper()
	log := filepath.Join(p.t.TempDir(), "log")
	cluster = harness.Launch(p.t, p.inside(filepath.Join(p.home, "bin", "cluster")), append(os.Environ(), variables...), log)
	p.t.Cleanup(func() { // a failed test leaves no members behind
		cluster.Signal(syscall.SIGINT)
		cluster.AwaitExit(patience)
	})
	harness.Must(p.t, cluster.AwaitLog("leads, as process", patience))
	return cluster, p.find(cluster, `ETCDCTL_ENDPOINTS=(.*)`)
}

// find is what the cluster has said last where a pattern has its group.
func (p playground) find(cluster *harness.Process, pattern string) string {
	p.t.Helper()
	found := regexp.MustCompile(pattern).FindAllStringSubmatch(cluster.Output(), -1)
	if found == nil {
		p.t.Fatalf("no %s in\n%s", pattern, cluster.Output())
	}
	return found[len(found)-1][1]
}

func (p playground) tryEtcdctl(endpoints string, words ...string) harness.Outcome {
	return harness.RunAcrossElections(p.t, p.inside(harness.Etcdctl(endpoints, words...)...))
}

func (p playground) etcdctl(endpoints string, words ...string) string {
	p.t.Helper()
	o := p.tryEtcdctl(endpoints, words...)
	if o.Status != 0 {
		p.t.Fatalf("%v: status %d\n%s", words, o.Status, o.Stderr)
	}
	return o.Stdout
}

func (p playground) mustEnd(cluster *harness.Process) {
	p.t.Helper()
	cluster.Signal(syscall.SIGINT)
	if !cluster.AwaitExit(patience) || cluster.Status() != 0 {
		p.t.Fatalf("it does not end well:\n%s", cluster.Output())
	}
	if left := sh(p.t, `pgrep -f -- "--data-dir $1" || true`, p.home); left != "" {
		p.t.Errorf("processes are left: %s", left)
	}
}

func TestAClusterToPlayWith(t *testing.T) {
	p := newPlayground(t)
	cluster, endpoints := p.start()
	p.etcdctl(endpoints, "put", "greeting", "hello")
	console := p.find(cluster, `The console is at (.*)`)
	if o := harness.Run(patience, "", nil, p.inside("curl", "-fsS", "--noproxy", "*", console)...); o.Status != 0 {
		t.Errorf("%s is not served: %s", console, o.Stderr)
	}

	leader, err := strconv.Atoi(p.find(cluster, `leads, as process (\d+)`))
	harness.Must(t, err)
	harness.Must(t, syscall.Kill(leader, syscall.SIGKILL))
	harness.Must(t, cluster.AwaitLog("is back as process", patience))
	await(t, "somebody else leads", func() bool {
		return p.find(cluster, `leads, as process (\d+)`) != strconv.Itoa(leader)
	})
	second := harness.Run(patience, "", nil, p.inside(filepath.Join(p.home, "bin", "cluster"))...)
	if second.Status != 1 || !strings.Contains(second.Stderr, "does it run already?") {
		t.Errorf("a second one on the same data: %+v", second)
	}
	p.mustEnd(cluster)

	// These variables would hide the log lines that the script reads.
	cluster, again := p.start("ETCD_LOG_LEVEL=error", "ETCD_LOG_OUTPUTS="+filepath.Join(p.home, "log"))
	if again != endpoints {
		t.Errorf("it was at %s and is at %s", endpoints, again)
	}
	if value := p.etcdctl(again, "get", "greeting", "--print-value-only"); value != "hello\n" {
		t.Errorf("the key is gone: %q", value)
	}
	p.mustEnd(cluster)
}

func TestAClusterSaysWhyItCannotStart(t *testing.T) {
	p := newPlayground(t)
	file := filepath.Join(p.home, "file")
	harness.Must(t, os.WriteFile(file, nil, 0o644))
	for _, c := range []struct{ words, text string }{
		{"start", "not understood: start"},
		{"--data-dir", "--data-dir takes a directory"},
		{"--data-dir=" + file, "no place for data"},
		{"--log-level=warn", "read from the members' logs"},
		{"--log-outputs=" + file, "read from the members' logs"},
		{"--no-such-flag", "no-such-flag"},
	} {
		o := harness.Run(patience, "", nil, p.inside(filepath.Join(p.home, "bin", "cluster"), c.words)...)
		if o.Status != 1 || !strings.Contains(o.Stderr, c.text) {
			t.Errorf("%s: %+v", c.words, o)
		}
	}
}

func TestAClusterGoesOnWithoutARemovedMember(t *testing.T) {
	harness.LongTier(t)
	p := newPlayground(t)
	cluster, endpoints := p.start()
	members := p.etcdctl(endpoints, "member", "list")
	id := regexp.MustCompile(`(\w+), started, m3,`).FindStringSubmatch(members)[1]
	others := endpoints[:strings.LastIndex(endpoints, ",")]
	harness.Await(t, "the members to be connected for long enough to let one go", func() error {
		// A removal that meets an election may fail and still take effect.
		if o := p.tryEtcdctl(others, "member", "remove", id); o.Status != 0 && !strings.Contains(o.Stderr, "member not found") {
			return errors.New(o.Stderr)
		}
		return nil
	})
	harness.Must(t, cluster.AwaitLog("m3 was removed from the cluster", patience))
	p.mustEnd(cluster)

	cluster, again := p.start()
	if again != others {
		t.Errorf("%s are left, and it names %s", others, again)
	}
	p.etcdctl(again, "put", "greeting", "hello")
	p.mustEnd(cluster)
}
