package chart

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestQuotasAreOffByDefault(t *testing.T) {
	if text := harness.Succeeded(t, template(t)); strings.Contains(text, "quotas") || strings.Contains(text, "quota-file") {
		t.Error(text)
	}
}

func TestChangedQuotasRestartNoPod(t *testing.T) {
	none, some := "--set-json=quotas=[]", `--set-json=quotas=[{"prefix":"/a/","keys":1}]`
	if !reflect.DeepEqual(podTemplate(t, none), podTemplate(t, some)) {
		t.Error("the pod template depends on the quotas")
	}
	// The kubelet does not update a file that is mounted with subPath.
	mustContain(t, harness.Succeeded(t, template(t, none)), "quotas: []", "--quota-file=/etc/etcd/quotas/quotas.yaml",
		"{name: quotas, mountPath: /etc/etcd/quotas, readOnly: true}", "configMap: {name: kvorum-quotas}")
}

func TestTheServerAcceptsTheQuotaFileOfTheChart(t *testing.T) {
	text := harness.Succeeded(t, template(t, allValues, "--show-only=templates/quotas.yaml"))
	_, content, _ := strings.Cut(text, "quotas.yaml: |\n")
	content = regexp.MustCompile(`(?m)^    `).ReplaceAllString(content, "")
	mustContain(t, content, `"keys":10000000`, `"bytes":5000000000`)
	file := write(t, t.TempDir(), "quotas.yaml", []byte(content))
	harness.MustRun(t, harness.Subject(), "--quota-file="+file, "--print-config")
}

// A member would keep its old quotas, and then fail at its next start.
func TestQuotasThatTheServerWouldRefuseAreRefused(t *testing.T) {
	for quotas, message := range map[string]string{
		`{"prefix":"a"}`:                                         "quotas",
		`{"keys":1}`:                                             "quotas",
		`{"prefix":"a","key":1,"bytes":1}`:                       "quotas",
		`{"prefix":"a","bytes":"1 parsec"}`:                      "quotas",
		`{"prefix":"a","keys":1,"history":true}`:                 "quotas",
		`{"prefix":"j","keys":1},{"prefix-hex":"6A","keys":2}`:   "has two quotas",
		`{"prefix":"` + strings.Repeat("é", 129) + `","keys":1}`: "longer than 256 bytes",
	} {
		refused(t, template(t, "--set-json=quotas=["+quotas+"]"), message)
	}
}
