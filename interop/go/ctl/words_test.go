package ctl

import (
	"strings"
	"testing"
)

// groups are the commands that only hold others.
var groups = map[string]string{
	"alarm": "disarm list", "auth": "disable enable status", "check": "datascale perf",
	"downgrade": "cancel enable validate", "endpoint": "hashkv health status",
	"lease": "grant keep-alive list revoke timetolive", "member": "add list promote remove update",
	"role": "add delete get grant-permission list revoke-permission", "snapshot": "save",
	"user": "add delete get grant-role list passwd revoke-role",
}

const single = "compaction completion defrag del elect get help lock make-mirror move-leader options put txn version watch"

func TestHelpOffersTheSameCommandsAndFlags(t *testing.T) {
	b := startTools(t)
	b.sample(ctl(""), ctl("help"), ctl("--help"), ctl("-h"), ctl("options"), ctl("version"), ctl("version -w json"), ctl("ver"))
	for _, name := range strings.Fields(single) {
		b.sample(ctl("help "+name), ctl(name+" --help"))
	}
	for group, commands := range groups {
		b.sample(ctl(group), ctl(group+" --help"), ctl("help "+group))
		for _, name := range strings.Fields(commands) {
			b.sample(ctl(group + " " + name + " -h"))
		}
	}
	t.Logf("%d command lines compared", b.steps)
}

func TestCommandLinesThatAreWrong(t *testing.T) {
	b := startTools(t)
	for group, commands := range groups {
		b.sample(ctl(group+" nonsense"), ctl(group+" --nonsense"), ctl(group+" "+strings.Fields(commands)[0]+" --nonsense"))
	}
	for _, name := range strings.Fields(single) {
		b.sample(ctl(name+" --nonsense"), ctl(name+" -z"))
	}
	b.sample(
		ctl("nonsense"), ctl("gte k"), ctl("--nonsense get k"), ctl("help nonsense"), ctl("completion"), ctl("completion tcsh"),
		ctl("get k --limit x"), ctl("get k --limit 99999999999999999999"), ctl("get k --limit"), ctl("get k --prefix=maybe"),
		ctl("get k --rev -1"), ctl("get k --limit=0x10"), ctl("get k --prefix=false"), ctl("get k --prefix=T"), ctl("get k -w"),
		ctl("get k --command-timeout x"), ctl("get k --command-timeout 5"), ctl("get k --dial-timeout=-"), ctl("get k --hex=2"),
		ctl("make-mirror --max-txn-ops -1 x"), ctl("make-mirror"), ctl("make-mirror a b"),
		ctl("make-mirror --dest-prefix a --no-dest-prefix $ENDPOINT"), ctl("lock m --ttl x"), ctl("watch k --rev x"),
		ctl("get k --limi 1"), ctl("get k --e=x"), ctl("get k -wjson"), ctl("get k -w=json"), ctl("get k --write-out json"),
		ctl("get k --cert="), ctl("get k --key="), ctl("get k --cacert="), ctl("get k --cert nowhere.crt --key nowhere.key"),
		ctl("get k --cacert nowhere.crt"), ctl("get k --cert nowhere.crt"), ctl("get k --endpoints="),
		ctl("check perf --load nonsense"), ctl("check datascale --load nonsense"),
		ctl("user"), ctl("user add"), ctl("user add a b"), ctl("user delete"), ctl("user get"), ctl("user list a"), ctl("user passwd"),
		ctl("user grant-role a"), ctl("user revoke-role a"), ctl("user add a --new-user-password p"), ctl("user add b --no-password"),
		ctl("user add c --interactive=false"), ctl("user add d --interactive=maybe"), ctl("user passwd a --interactive=false"),
		ctl("role add"), ctl("role delete"), ctl("role get"), ctl("role list a"), ctl("role grant-permission r"),
		ctl("role grant-permission r jump k"), ctl("role grant-permission r read k e --prefix"),
		ctl("role grant-permission r read k e --from-key"), ctl("role grant-permission r read k --from-key --prefix"),
		ctl("role grant-permission r read '' --from-key --prefix"), ctl("role revoke-permission r"),
		ctl("role revoke-permission r k e --prefix"), ctl("auth enable a"), ctl("auth disable a"), ctl("auth status a"),
		ctl("member add m http://127.0.0.1:1 HTTP://x"), ctl("member update 1"),
		ctl("endpoint status extra").masking(maskSizes, maskPercent, maskIndexes),
		ctl("endpoint hashkv --rev x"), ctl("snapshot save a b"), ctl("downgrade validate a b"),
		ctl("downgrade enable a b"), ctl("downgrade enable"), ctl("downgrade enable ''"), ctl("downgrade cancel extra"),
		ctl("move-leader a b"), ctl("version extra"), ctl("options extra"),
	)
	// etcd names the value that get has
	b.sample(ctl("member list --consistency x").masking(newMask(`consistency flag ".*"`, "consistency flag")))
	for _, f := range []string{"fields", "protobuf", "table", "json"} {
		b.sample(
			ctl("move-leader 1 -w "+f), ctl("downgrade validate 3.7 -w "+f), ctl("user list -w "+f), ctl("role list -w "+f),
			ctl("auth status -w "+f), ctl("lease list -w "+f), ctl("member remove 1 -w "+f), ctl("compaction 99 -w "+f),
		)
	}
	t.Logf("%d command lines compared", b.steps)
}

func TestOptionsFromTheEnvironment(t *testing.T) {
	b := startTools(t)
	b.run(ctl("put k v"))
	get := func(env ...string) step { return ctl("get k").environment(env...) }
	b.sample(
		get("ETCDCTL_WRITE_OUT=json"), get("ETCDCTL_WRITE_OUT=fields", "ETCDCTL_HEX=true"), get("ETCDCTL_WRITE_OUT=xml"),
		get("ETCDCTL_API=3"), get("ETCDCTL_API=2"), get("ETCDCTL_NONSENSE=1"), get("ETCDCTL_HEX=maybe"),
		get("ETCDCTL_COMMAND_TIMEOUT=x"), get("ETCDCTL_DIAL_TIMEOUT=90s"), get("ETCDCTL_ENDPOINTS=$NOBODY"),
		get("ETCDCTL_CERT="), get("ETCDCTL_USER=a:b"), get("ETCDCTL_WATCH_KEY=k"),
		ctl("get k --command-timeout 2s --dial-timeout 2s").environment("ETCDCTL_INSECURE_TRANSPORT=false"), // times out
		ctl("get k -w json").environment("ETCDCTL_WRITE_OUT=fields"), ctl("get k --hex").environment("ETCDCTL_HEX=true"),
		ctl("version").environment("ETCDCTL_WRITE_OUT=xml"), ctl("version").environment("ETCDCTL_ENDPOINTS=x", "ETCDCTL_HEX=maybe"),
	)
}

// TestNobodyAnswers compares the tools' messages for endpoints without a server.
func TestNobodyAnswers(t *testing.T) {
	b := startTools(t)
	dead := " --endpoints $NOBODY --command-timeout 500ms --dial-timeout 200ms"
	for _, line := range []string{
		"get k", "put k v", "del k", "compaction 1", "lease grant 5", "lease revoke 5", "member list", "member remove 1",
		"endpoint status", "endpoint health", "endpoint hashkv", "endpoint status -w json", "endpoint health -w fields",
		"endpoint status --cluster", "defrag", "alarm list", "alarm disarm", "move-leader 1", "downgrade cancel", "auth status",
		"auth enable", "snapshot save $DIR/s.db",
	} {
		b.sample(ctl(line + dead))
	}
	b.sample(ctl("get k --endpoints $NOBODY,$ENDPOINT"), ctl("get k --endpoints ftp://$ENDPOINT --command-timeout 500ms --dial-timeout 200ms"),
		ctl("get k --endpoints https://$ENDPOINT --command-timeout 500ms --dial-timeout 200ms"),
		ctl("snapshot save $DIR/s.db --endpoints $ENDPOINT,$ENDPOINT"))
}
