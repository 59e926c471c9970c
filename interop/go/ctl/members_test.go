package ctl

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// startThree starts a cluster of three. The commands go to m0; $IDn, $EPn and $PEERn are a member's id, client endpoint
// and peer URL, and $PEER3 to $PEER5 are unused URLs.
func startThree(t *testing.T, name, binary, etcdctl string) *target {
	var members []*harness.Member
	var all []string
	values := map[string]string{"PEER3": freeURL(t), "PEER4": freeURL(t), "PEER5": freeURL(t)}
	for i := range 3 {
		m := harness.NewMember(t, name, binary)
		peer := fmt.Sprintf("http://127.0.0.1:%d", m.PeerPort)
		values[fmt.Sprintf("PEER%d", i)], values[fmt.Sprintf("EP%d", i)] = peer, m.Endpoint()
		members, all = append(members, m), append(all, fmt.Sprintf("m%d=%s", i, peer))
	}
	for i, m := range members {
		m.Flags = []string{ // the last of a flag counts
			fmt.Sprintf("--name=m%d", i),
			"--advertise-client-urls=http://" + m.Endpoint(),
			"--initial-advertise-peer-urls=" + values[fmt.Sprintf("PEER%d", i)],
			"--initial-cluster=" + strings.Join(all, ","),
			"--election-timeout=5000", // the leader is compared, so a slow moment must not change it
		}
		m.Launch(t)
	}
	x := newTarget(t, members[0], etcdctl)
	x.values = values
	for i, m := range members {
		m.AwaitReady(t)
		x.awaitOutput(t, []string{"member", "list"}, fmt.Sprintf(", started, m%d,", i)) // members tell their names once they serve
		x.run(ctl("member list").naming(fmt.Sprintf("ID%d", i), fmt.Sprintf(`(\w+), started, m%d`, i)))
		m.AwaitStorageVersion(t)
	}
	return x
}

func freeURL(t *testing.T) string { return "http://" + harness.ReserveAddress(t) }

// inAnyOrder compares rows without regard to their order, which is that of
// the members' ids.
func (s step) inAnyOrder() step {
	s.sorted = true
	return s
}

func sortRows(text string) string {
	lists := strings.NewReplacer(
		"},{", "}\n{", "[{", "[\n{", "}]", "}\n]", // in JSON
		`CLUSTER="m`, "CLUSTER=\nm", ",m", "\nm", "\"\nETCD", "\nETCD") // in ETCD_INITIAL_CLUSTER
	rows := strings.Split(lists.Replace(text), "\n")
	slices.Sort(rows)
	return strings.Join(rows, "\n")
}

func TestThreeMembers(t *testing.T) {
	harness.LongTier(t)
	b := &pairs{t: t}
	for _, etcdctl := range harness.Both("etcdctl") {
		b.all = append(b.all, startThree(t, "real", harness.Reference(), etcdctl))
	}
	b.all = append(b.all, startThree(t, "ours", harness.Subject(), harness.Tool("etcdctl")))
	masks := []mask{
		maskBlanks, maskSizes, maskPercent, maskIndexes, maskSizeJSON, maskSizeText, maskTableCell,
		newMask(`, \d+, INDEX`, ", TERM, INDEX"),
		newMask(`│ \d+ │ N │`, "│ TERM │ N │"),
		newMask(`("raft_?[tT]erm":|"RaftTerm" : )\d+`, "${1}TERM"),
		newMask(`(│ N │ N │) \d+ │`, "$1 N │"),
		newMask(`\b(\d{11,20}|[0-9a-f]{11,16})\b`, "ID"), // printed without leading zeros; a hash has ten digits at most
	}
	cluster := func(line string) step { return ctl(line).masking(masks...).inAnyOrder() }
	leadBy := func(i int) step { return cluster(fmt.Sprintf("move-leader $ID%d --endpoints $EP1,$EP2", i)) }
	for _, side := range b.all { // the current leader
		side.run(leadBy(0))
	}
	b.run(cluster("put a 1"))
	for _, f := range []string{"simple", "json", "fields", "table"} {
		b.run(
			cluster("member list -w "+f), cluster("endpoint status --cluster -w "+f),
			cluster("endpoint health --cluster -w "+f), cluster("endpoint hashkv --cluster -w "+f),
		)
	}
	taken := words("member add m3 --peer-urls $PEER0")
	for _, side := range b.all { // a cluster takes changes once all have been connected for five seconds
		taken[len(taken)-1] = side.expand("$PEER0")
		side.awaitOutput(t, taken, "Peer URLs already exists")
	}
	b.run(
		leadBy(1), cluster("endpoint status --cluster"), leadBy(1), leadBy(0),
		cluster("move-leader $ID1 --endpoints $EP0"), cluster("move-leader $ID0"), cluster("move-leader 1234 --endpoints $EP1"),
		cluster("move-leader"), cluster("move-leader x"),

		cluster("member add"), cluster("member add m3"), cluster("member add m3 --peer-urls nowhere"),
		cluster("member add m3 --peer-urls $PEER0"),
		cluster("member promote $ID1"), cluster("member promote 1234"), cluster("member promote"), cluster("member promote x"),
		cluster("member remove 1234"), cluster("member remove"), cluster("member remove x"),
		cluster("member update 1234 --peer-urls $PEER3"), cluster("member update $ID1"), cluster("member update $ID1 --peer-urls $PEER0"),

		cluster("member add m3 --learner --peer-urls $PEER3").naming("ID3", `Member *(\w+) added`),
		cluster("member list"), cluster("member add m4 --learner --peer-urls $PEER4"),
		cluster("member promote $ID3"), cluster("member update $ID3 --peer-urls $PEER5"), cluster("member list"),
		cluster("member remove $ID3"), cluster("member remove $ID3"), cluster("member list"),
	)
	for _, f := range []string{"simple", "json", "fields", "table"} {
		for _, side := range b.all { // an id is made of the URL and the second, and one that was removed is refused
			side.values["PEER3"] = freeURL(t)
		}
		b.run(
			cluster("member add m3 --learner --peer-urls $PEER3 -w "+f),
			cluster("member list").naming("ID3", `(\w+), unstarted`),
			cluster("member promote $ID3 -w "+f),
			cluster("member update $ID3 --peer-urls $PEER5 -w "+f),
			cluster("member remove $ID3 -w "+f),
		)
	}
}
