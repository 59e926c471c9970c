package ctl

import (
	"testing"

	"kvorum.dev/interop/harness"
)

func TestLeases(t *testing.T) {
	b := startPairs(t)
	lease := []mask{maskKeyOrder, maskLease, maskLeaseJSON, maskLeaseText, maskRemaining, maskTTL}
	b.run(
		ctl("lease grant 600").naming("LEASE1", `lease ([0-9a-f]+) granted`),
		ctl("lease grant 500").masking(lease...).naming("OTHER", `lease ([0-9a-f]+) granted`),
		ctl("lease revoke $OTHER"), ctl("lease revoke $OTHER"),
		ctl("lease grant"), ctl("lease grant x"), ctl("lease grant 9000000001"),
		ctl("put a 1 --lease $LEASE1"), ctl("put b 2 --lease $LEASE1"), ctl("put c 3 --lease 1234"),
		ctl("get a"), ctl("get a -w json").masking(lease...), ctl("get a -w fields").masking(lease...),
		ctl("get a --keys-only -w fields").masking(lease...),
	)
	for _, f := range formats {
		b.sample(
			ctl("lease grant 500 -w "+f).masking(lease...),
			ctl("lease timetolive $LEASE1 -w "+f).masking(lease...),
			ctl("lease keep-alive --once $LEASE1 -w "+f).masking(lease...),
		)
	}
	b.run(
		ctl("lease timetolive $LEASE1 --keys").masking(lease...), ctl("lease timetolive $LEASE1 --keys -w json").masking(lease...),
		ctl("lease timetolive $LEASE1 --keys -w fields").masking(lease...),
		ctl("lease timetolive 1234"), ctl("lease timetolive 1234 -w json"), ctl("lease timetolive"), ctl("lease timetolive zz"),
		ctl("lease keep-alive --once 1234"), ctl("lease keep-alive"), ctl("lease keep-alive 1234"), ctl("lease revoke 1234"),
		ctl("lease revoke"), ctl("lease revoke zz"),
		ctl("lease list").masking(lease...), ctl("lease list -w json").masking(lease...), ctl("lease list -w fields").masking(lease...),
		ctl("put a detached"), ctl("lease timetolive $LEASE1 --keys").masking(lease...),
		ctl("lease revoke $LEASE1"), ctl("get '' --prefix -w json"), ctl("lease timetolive $LEASE1"),
		ctl("lease timetolive $LEASE1 -w fields").masking(lease...),
		ctl("lease grant 1").masking(lease...), ctl("lease grant -- -5").masking(lease...), // they run out by themselves
	)
}

func TestMembersEndpointsAndAlarms(t *testing.T) {
	b := startPairs(t)
	status := []mask{maskSizes, maskPercent, maskIndexes, maskSizeJSON, maskSizeText}
	table := append([]mask{maskBlanks, maskTableCell}, status...)
	b.run(ctl("put a 1"))
	for _, f := range formats {
		masks := status
		if f == "table" {
			masks = table
		}
		b.sample(
			ctl("member list -w "+f), ctl("endpoint health -w "+f).masking(masks...),
			ctl("endpoint status -w "+f).masking(masks...), ctl("endpoint hashkv -w "+f), ctl("alarm list -w "+f),
			ctl("alarm disarm -w "+f),
		)
	}
	b.run(
		ctl("member list --hex"), ctl("member list --hex -w json"), ctl("member list --consistency s"),
		ctl("alarm list extra"), ctl("alarm disarm extra"), ctl("version"), ctl("nonsense"), ctl("member"),
	)
	if harness.IsLongTier() { // one endpoint must answer within the timeout that the other uses up
		b.run(ctl("endpoint health --endpoints $ENDPOINT,$NOBODY --command-timeout 3s --dial-timeout 1s").
			masking(newMask(`(?s)\{"level".*?\}\n`, "")))
	}
}

func TestAUserAndAPasswordDoNoHarmWhileAuthenticationIsOff(t *testing.T) {
	b := startPairs(t)
	b.run(
		ctl("put a b --user root:secret"), ctl("get a --user nobody --password wrong"), ctl("auth status"),
		ctl("auth status -w json"), ctl("auth status --user root:secret"),
	)
}

func TestTheQuotaAlarmAndItsRelease(t *testing.T) {
	b := startPairs(t, "--quota-backend-bytes=16777216")
	value := make([]byte, 1<<20)
	for i := range value {
		value[i] = 'x'
	}
	// Files grow differently, so each side is filled until it refuses.
	for _, side := range b.all {
		full := false
		for range 40 {
			o := side.run(ctl("put fill").input(string(value)))
			if o.Status != 0 {
				if o.Stderr == "" || !containsAll(o.Stderr, "etcdserver: mvcc: database space exceeded") {
					t.Fatalf("%s: %+v", side.name, o)
				}
				full = true
				break
			}
		}
		if !full {
			t.Fatalf("%s never ran full", side.name)
		}
	}
	b.run(
		ctl("alarm list").masking(maskAlarmGap), ctl("alarm list -w json").masking(newMask(`"revision":\d+`, `"revision":N`)),
		ctl("put small v"), ctl("lease grant 60"), ctl("endpoint health"), ctl("get nothing"), ctl("del nothing"),
		ctl("txn").input("\nput a b\n\n\n"), ctl("txn").input("\nget a\n\n\n"),
	)
	for _, side := range b.all {
		revision := side.run(ctl("get nothing -w json").naming("REV", `"revision":(\d+)`))
		if revision.Status != 0 {
			t.Fatalf("%+v", revision)
		}
	}
	b.run(
		ctl("compaction $REV --physical").masking(newMask(`revision \d+`, "revision N")), ctl("defrag"), ctl("put small v"), ctl("alarm disarm").masking(maskAlarmGap),
		ctl("put small v"), ctl("get small"), ctl("alarm list"), ctl("endpoint health"),
	)
}

func TestSnapshotsAreSavedAndAccepted(t *testing.T) {
	b := startPairs(t)
	b.run(ctl("put a 1"), ctl("put b 2"), ctl("del a"), ctl("put c 3"))
	logs := []mask{maskBytes, maskSizeField, maskSizes}
	etcdutl := func(line string) step {
		s := ctl(line).masking(newMask(`(?m)^\d{4}-\d\d-\d\dT.*\n`, "")) // log lines carry times
		s.program = "etcdutl"
		return s
	}
	hash := newMask(`"hash":\d+|"totalSize":\d+|"(Hash|Size)" : \d+`, "MASKED")
	simple := newMask(`^[0-9a-f]+, (\d+, \d+), [^,]*`, "HASH, $1, SIZE")
	b.run(
		ctl("snapshot save"), ctl("snapshot save $DIR/s.db").masking(logs...), ctl("snapshot save $DIR/none/s.db").masking(logs...),
		ctl("snapshot save $DIR/t.db -w json").masking(logs...),
		etcdutl("snapshot status $DIR/s.db").masking(simple), etcdutl("snapshot status $DIR/s.db -w json").masking(hash),
		etcdutl("snapshot status $DIR/s.db -w fields").masking(hash),
		etcdutl("snapshot restore $DIR/s.db --data-dir $DIR/restored"),
		etcdutl("hashkv $DIR/restored/member/snap/db"),
		etcdutl("snapshot restore $DIR/s.db --data-dir $DIR/bumped --bump-revision 1000 --mark-compacted"),
		etcdutl("hashkv $DIR/bumped/member/snap/db"),
		// hashkv opens the file for writing, after which its checksum is stale.
		etcdutl("hashkv $DIR/s.db"), etcdutl("hashkv $DIR/s.db -w json"), etcdutl("hashkv --rev 3 $DIR/s.db"),
	)
}

// TestADowngradeAndItsEnd takes the cluster to 3.6 and back: the leader looks
// every few seconds whether something is due.
func TestADowngradeAndItsEnd(t *testing.T) {
	b := startPairs(t)
	b.run(
		ctl("downgrade"), ctl("downgrade validate"), ctl("downgrade validate x"), ctl("downgrade validate 3"),
		ctl("downgrade validate 3.5"), ctl("downgrade validate 3.7.0"), ctl("downgrade enable 3.8"),
		ctl("downgrade validate 3.6"), ctl("downgrade validate 3.6.9"), ctl("downgrade validate 3.6 -w json"),
		ctl("downgrade cancel"), ctl("downgrade enable 3.6"),
	)
	for _, side := range b.all {
		side.awaitOutput(t, []string{"endpoint", "status", "-w", "json"}, `"storageVersion":"3.6.0"`)
	}
	b.run(
		ctl("downgrade enable 3.6"), ctl("downgrade validate 3.5"), ctl("put a 1"), ctl("downgrade cancel"),
	)
	for _, side := range b.all {
		side.awaitOutput(t, []string{"endpoint", "status", "-w", "json"}, `"storageVersion":"3.7.0"`)
	}
	b.run(ctl("get a"), ctl("downgrade cancel"))
}
