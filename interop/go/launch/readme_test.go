package launch

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kvorum.dev/interop/harness"
)

// TestTheReadmeWorks runs the README's commands as its text says: the server in
// a terminal of its own, and the tests after the server has stopped. The server
// takes etcd's default ports, which are free in the namespace of the paste. In
// the long tier, it runs in a fresh clone, with the real Maven.
func TestTheReadmeWorks(t *testing.T) {
	harness.Needs(t, "git")
	var term terminal
	if harness.IsLongTier() {
		harness.Needs(t, "mvn")
		term = terminal{dir: freshClone(t), realMaven: true}
	} else {
		// The checkout may have a developer's own default.etcd.
		term = terminal{dir: t.TempDir()}
		sh(t, `git init -q "$2"; ln -s "$1/bin" "$2"; cp "$1/.gitignore" "$2"`, builtCheckout(t), term.dir)
	}
	readme, log := pageLines(t, "README.md"), filepath.Join(t.TempDir(), "log")
	server, clients, tests := readme[0], readme[1:len(readme)-1], readme[len(readme)-1]
	start := []pageLine{
		{text: fmt.Sprintf(`%s 2>'%s' & server=$!`, server.text, log)},
		{text: fmt.Sprintf(`while kill -0 $server && ! grep -qs 'ready to serve client requests' '%s'; do sleep 1; done`, log)},
		{text: fmt.Sprintf(`kill -0 $server || cat '%s'`, log)},
	}
	stop := pageLine{text: `kill -INT $server && wait $server; [ -d default.etcd/member ]`}

	tr := term.pasteCleanly(t, slices.Concat(start, clients, []pageLine{stop, tests}))
	if !slices.Contains(tr.mavenCalls, "verify") {
		t.Errorf("mvn verify was not called, only %q", tr.mavenCalls)
	}
}

func TestTheChineseReadmeHasTheSameCommands(t *testing.T) {
	english, chinese := pageLines(t, "README.md"), pageLines(t, "README.zh-CN.md")
	if !reflect.DeepEqual(chinese, english) {
		t.Errorf("README.zh-CN.md has\n%q\ninstead of\n%q", chinese, english)
	}
}
