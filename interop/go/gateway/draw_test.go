package gateway

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// value draws the JSON of a field's value.
type value func(r *rand.Rand) string

// message is the fields of a message, by their names in the .proto files.
type message map[string]value

// lease is one of a few, of which some exist.
var lease = oneOf("1", `"2"`, "3.0", "4e0")

func oneOf(texts ...string) value {
	return func(r *rand.Rand) string { return texts[r.IntN(len(texts))] }
}

func key(r *rand.Rand) string {
	text := fmt.Sprintf("k%d", r.IntN(12))
	if r.IntN(20) == 0 {
		text = "?>" + text // in base64 both alphabets differ there
	}
	encoding := []*base64.Encoding{
		base64.StdEncoding, base64.URLEncoding, base64.RawStdEncoding, base64.RawURLEncoding,
	}[r.IntN(4)]
	return `"` + encoding.EncodeToString([]byte(text)) + `"`
}

func number(max int) value {
	return func(r *rand.Rand) string {
		n := r.IntN(max + 1)
		return []string{
			fmt.Sprint(n), fmt.Sprintf(`"%d"`, n), fmt.Sprintf("%d.0", n), fmt.Sprintf("%de0", n),
		}[r.IntN(4)]
	}
}

// unfit is what may stand where it does not belong.
var unfit = oneOf(
	"null", "true", `"true"`, "1.5", "-1", `"x"`, "{}", "[]", `[{}]`, `"Zm9v*"`, "12345678901234567890", `""`, "1e400",
	`" 1"`, `"1.0"`, "-0", `"ÿ"`, `"\u00e9\n"`, `{"a":[1,{"b":null}]}`)

func list(of value, max int) value {
	return func(r *rand.Rand) string {
		texts := make([]string, r.IntN(max+1))
		for i := range texts {
			texts[i] = of(r)
		}
		return "[" + strings.Join(texts, ", ") + "]"
	}
}

func (m message) draw(r *rand.Rand) string {
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		// a server would choose an id, a lease would soon end, etcd dies of an action's number that it does not know,
		// and the hash at a compaction's revision changes when that compaction ends
		fixed := name == "ID" || name == "TTL" || name == "action" || name == "physical"
		if r.IntN(3) == 0 && !fixed && name != "key" && name != "name" {
			continue
		}
		drawn := m[name](r)
		if r.IntN(40) == 0 && !fixed {
			drawn = unfit(r)
		}
		texts = append(texts, fmt.Sprintf(`"%s":%s`, spelt(name, r), drawn))
	}
	if r.IntN(30) == 0 {
		texts = append(texts, `"nobody_knows":`+unfit(r))
	}
	if r.IntN(60) == 0 && len(texts) > 0 {
		texts = append(texts, texts[0])
	}
	return "{" + strings.Join(texts, []string{",", " ,\n"}[r.IntN(2)]) + "}"
}

// spelt is a field's name, or its name in camel case.
func spelt(name string, r *rand.Rand) string {
	if r.IntN(2) == 0 {
		return name
	}
	words := strings.Split(name, "_")
	for i := 1; i < len(words); i++ {
		words[i] = strings.ToUpper(words[i][:1]) + words[i][1:]
	}
	return strings.Join(words, "")
}

var (
	boolean = oneOf("true", "false")

	ranges = message{
		"key": key, "range_end": key, "limit": number(5), "revision": number(60), "serializable": boolean,
		"sort_order": oneOf(`"NONE"`, `"ASCEND"`, `"DESCEND"`, "1", `"UP"`), "keys_only": boolean, "count_only": boolean,
		"sort_target": oneOf(`"KEY"`, `"MOD"`, `"CREATE"`, "0"), "min_mod_revision": number(30),
	}
	puts = message{
		"key": key, "value": key, "lease": oneOf("0", "0", `"0"`, "1", "2"), "prev_kv": boolean,
		"ignore_value": oneOf("false", "false", "true"), "ignore_lease": oneOf("false", "false", "true"),
	}
	deletions = message{"key": key, "range_end": oneOf(`""`, `""`, `"azk="`), "prev_kv": boolean}
	compares  = message{
		"key": key, "target": oneOf(`"VERSION"`, `"CREATE"`, `"MOD"`, `"VALUE"`, "2"),
		"result": oneOf(`"EQUAL"`, `"GREATER"`, `"LESS"`, `"NOT_EQUAL"`), "mod_revision": number(60),
	}
)

func operation(r *rand.Rand) string {
	switch r.IntN(8) {
	case 0, 1, 2:
		return `{"request_put":` + puts.draw(r) + "}"
	case 3, 4:
		return `{"requestRange":` + ranges.draw(r) + "}"
	case 5:
		return `{"request_delete_range":` + deletions.draw(r) + "}"
	case 6:
		return `{"request_txn":{"success":[{"request_range":` + ranges.draw(r) + "}]}}"
	default:
		return unfit(r)
	}
}

// calls are the paths of methods with one answer. Some occur several times, to be drawn more often.
var calls = []struct {
	path string
	body message
}{
	{"/v3/kv/range", ranges}, {"/v3/kv/range", ranges}, {"/v3/kv/range", ranges}, {"/v3/kv/put", puts},
	{"/v3/kv/put", puts}, {"/v3/kv/put", puts}, {"/v3beta/kv/put", puts}, {"/v3/kv/deleterange", deletions},
	{"/v3/kv/txn", message{"compare": list(compares.draw, 2), "success": list(operation, 3), "failure": list(operation, 3)}},
	{"/v3/kv/txn", message{"compare": list(compares.draw, 2), "success": list(operation, 3), "failure": list(operation, 3)}},
	{"/v3/kv/compaction", message{"revision": number(8), "physical": oneOf("true")}},
	{"/v3/lease/grant", message{"ID": lease, "TTL": oneOf("600", `"600"`, "9000000001")}},
	{"/v3/lease/revoke", message{"ID": lease}}, {"/v3/kv/lease/revoke", message{"ID": lease}},
	{"/v3/lease/timetolive", message{"ID": lease, "keys": oneOf("false")}},
	{"/v3/lease/leases", message{}}, {"/v3/kv/lease/leases", message{}},
	{"/v3/cluster/member/list", message{"linearizable": boolean}},
	{"/v3/cluster/member/remove", message{"ID": oneOf("7")}}, {"/v3/cluster/member/promote", message{"ID": oneOf("7")}},
	{"/v3/cluster/member/update", message{"ID": oneOf("7"), "peerURLs": oneOf(`["http://127.0.0.1:1"]`)}},
	{"/v3/maintenance/status", message{}}, {"/v3/maintenance/hashkv", message{"revision": number(60)}},
	{"/v3/maintenance/alarm", message{"action": oneOf(`"GET"`), "alarm": oneOf(`"NONE"`, `"NOSPACE"`)}},
	{"/v3/maintenance/transfer-leadership", message{"targetID": oneOf("7")}},
	{"/v3/maintenance/downgrade", message{"action": oneOf(`"VALIDATE"`), "version": oneOf(`"3.6"`, `"3.1"`, `"x"`)}},
	{"/v3/auth/status", message{}}, {"/v3/auth/authenticate", message{"name": oneOf(`"u1"`), "password": oneOf(`"x"`)}},
	{"/v3/auth/enable", message{}}, {"/v3/auth/disable", message{}}, {"/v3/auth/user/list", message{}},
	{"/v3/auth/user/add", message{"name": oneOf(`"u1"`, `"u2"`, `""`), "password": oneOf(`"x"`)}},
	{"/v3/auth/user/get", message{"name": oneOf(`"u1"`, `"u2"`)}},
	{"/v3/auth/user/delete", message{"name": oneOf(`"u1"`, `"u2"`)}},
	{"/v3/auth/user/changepw", message{"name": oneOf(`"u1"`), "password": oneOf(`"x"`)}},
	{"/v3/auth/user/grant", message{"user": oneOf(`"u1"`, `"u2"`), "role": oneOf(`"r1"`)}},
	{"/v3/auth/user/revoke", message{"name": oneOf(`"u1"`, `"u2"`), "role": oneOf(`"r1"`)}},
	{"/v3/auth/role/add", message{"name": oneOf(`"r1"`, `"r2"`)}}, {"/v3/auth/role/get", message{"role": oneOf(`"r1"`)}},
	{"/v3/auth/role/list", message{}}, {"/v3/auth/role/delete", message{"role": oneOf(`"r1"`, `"r2"`)}},
	{"/v3/auth/role/grant", message{
		"name": oneOf(`"r1"`), "perm": message{"permType": oneOf(`"READ"`, `"WRITE"`, "2"), "key": key}.draw}},
	{"/v3/auth/role/revoke", message{"role": oneOf(`"r1"`), "key": key}},
	{"/v3/lock/unlock", message{"key": key}},
	{"/v3/election/leader", message{"name": oneOf(`"ZQ=="`, `"bA=="`)}},
	{"/v3/kv/nothing", message{}}, {"/v3/", message{}}, {"/v3", message{}}, {"/v3/kv/range/", ranges}, {"//v3//kv/range", ranges},
}

// request is what both gateways are sent.
type request struct {
	method, path, body string
	headers            map[string]string
}

func (q request) String() string {
	return fmt.Sprintf("%s %s %v\n%s", q.method, q.path, q.headers, q.body)
}

func draw(r *rand.Rand) request {
	call := calls[r.IntN(len(calls))]
	drawn := request{"POST", call.path, call.body.draw(r), map[string]string{}}
	if call.path == "/v3/lease/grant" { // without its id a server would draw one
		return drawn
	}
	switch r.IntN(60) {
	case 0:
		drawn.method = []string{"GET", "PUT", "DELETE", "OPTIONS"}[r.IntN(4)]
	case 1:
		drawn.headers["Grpc-Timeout"] = []string{"1n", "5x", "10S", "", "M"}[r.IntN(5)]
	case 2:
		drawn.headers["Authorization"] = []string{"x", "Bearer x.1"}[r.IntN(2)]
	case 3:
		drawn.headers["Grpc-Metadata-Hasleader"] = "true"
	case 4:
		drawn.headers["Content-Type"] = []string{"text/plain", "application/x-www-form-urlencoded", "x"}[r.IntN(3)]
	case 5:
		drawn.body = []string{"", " \n", "null", "[1]", "7", `"x"`, "{} x", "{}{"}[r.IntN(8)]
	case 6, 7, 8:
		drawn.body = damaged(drawn.body, r)
	}
	return drawn
}

// damaged is a text with one character more, less or another.
func damaged(text string, r *rand.Rand) string {
	at := r.IntN(len(text))
	other := string(`{}[]",:x1 '\-.e`[r.IntN(15)])
	return text[:at] + []string{"", other, other + text[at:at+1]}[r.IntN(3)] + text[at+1:]
}
