package ctl

import "testing"

// TestTheCommandsOfTheSecurityGuide walks through etcd's guide to
// authentication, and a little beside the path.
func TestTheCommandsOfTheSecurityGuide(t *testing.T) {
	b := startPairs(t, "--bcrypt-cost=4")
	masks := []mask{maskSizes, maskPercent, maskIndexes, maskSizeJSON, maskSizeText}
	b.run(
		ctl("auth enable"), ctl("user add root:secret"), ctl("auth enable"), ctl("user grant-role root root"),
		ctl("user add ann --interactive=false").input("pw\n"), ctl("user add ann:pw"), ctl("user add :pw"),
		ctl("user add bot --no-password"), ctl("user get ann"), ctl("user get nobody"), ctl("user list -w json"),
		ctl("role add reader"), ctl("role add reader"), ctl("role add writer"), ctl("role list"),
		ctl("role grant-permission reader read /a/ --prefix"), ctl("role grant-permission reader read k"),
		ctl("role grant-permission writer readwrite x --from-key"), ctl("role grant-permission writer write a c"),
		ctl("role grant-permission writer write c a"), ctl("role grant-permission none read a"),
		ctl("role get reader"), ctl("role get writer"), ctl("role get writer -w json"), ctl("role get none"),
		ctl("user grant-role ann reader"), ctl("user grant-role ann reader"), ctl("user grant-role ann none"),
		ctl("user get ann --detail"), ctl("put /a/1 one"), ctl("put k two"), ctl("put z three"),
		ctl("auth enable"), ctl("auth status"), ctl("auth status --user root:secret -w json"),
	)
	for _, user := range []string{"", "--user ann:pw", "--user ann --password pw", "--user root:secret", "--user ann:wrong", "--user bot:x"} {
		b.sample(
			ctl("get k "+user), ctl("get /a/ --prefix "+user), ctl("get '' --from-key "+user), ctl("put k v "+user),
			ctl("put z v "+user), ctl("del z --prev-kv "+user), ctl("txn "+user).input("\nget k\n\nput z v\n\n"),
			ctl("user list "+user), ctl("role get reader "+user), ctl("user get ann "+user), ctl("member list "+user),
			ctl("compaction 2 "+user), ctl("alarm list "+user), ctl("endpoint health "+user).masking(masks...),
			ctl("lease list "+user),
		)
	}
	b.run(
		ctl("role revoke-permission reader k --user root:secret"), ctl("get k --user ann:pw"),
		ctl("role revoke-permission reader k --user root:secret"),
		ctl("user passwd ann --interactive=false --user root:secret").input("new\n"), ctl("get /a/1 --user ann:pw"),
		ctl("get /a/1 --user ann:new"), ctl("user revoke-role ann reader --user root:secret"),
		ctl("get /a/1 --user ann:new"), ctl("user revoke-role root root --user root:secret"),
		ctl("user delete root --user root:secret"), ctl("user delete ann --user root:secret"),
		ctl("get /a/1 --user ann:new"), ctl("role delete reader --user root:secret"),
		ctl("auth disable"), ctl("auth disable --user root:secret"), ctl("get k"), ctl("auth status"),
	)
}
