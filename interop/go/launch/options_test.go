package launch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestTheUsersOptionsDoNotConflictWithTheLaunchers(t *testing.T) {
	for _, c := range []struct{ program, memory, options string }{
		{"etcd", "2g", "-XX:+UseG1GC -XX:G1NewSizePercent=10"},
		{"etcd", "256m", "-XX:+AOTCompileEagerly"},
		{"etcd", "2g", "-XX:MinHeapSize=64m"},
		{"etcd", "256m", "-XX:MinHeapSize=64m"},
		{"etcdctl", "2g", "-XX:+UseG1GC"},
		{"etcdutl", "2g", "-XX:+UseParallelGC"},
		{"bolt", "2g", "-XX:+UseG1GC"},
	} {
		file := optionsFile(t, strings.ReplaceAll(c.options, " ", "\r\n")+"\r\n")
		for _, options := range []string{c.options, "@" + file, "-XX:VMOptionsFile=" + file} {
			env := []string{"KVORUM_MEMORY=" + c.memory, "KVORUM_JAVA_OPTS=" + options + " -version"}
			if o := harness.Run(patience, "", env, harness.SubjectTool(c.program), "--name=unused"); o.Status != 0 {
				t.Errorf("%v as %s: status %d\n%s", c, options, o.Status, o.Stderr)
			}
		}
	}
}

func TestACommentInAFileOfOptionsIsNoOption(t *testing.T) {
	file := optionsFile(t, "# -XX:+UseZGC\n\"-XX:+UseParallelGC\" # or -XX:+UseSerialGC\n")
	env := []string{"KVORUM_JAVA_OPTS=@" + file + " -Xlog:gc:stderr -version"}
	for _, program := range []string{"etcd", "etcdctl"} {
		o := harness.Run(patience, "", env, harness.SubjectTool(program), "--name=unused")
		if o.Status != 0 || !strings.Contains(o.Stderr, "Using Parallel") {
			t.Errorf("%s: status %d\n%s", program, o.Status, o.Stderr)
		}
	}
}

func optionsFile(t *testing.T, text string) string {
	file := filepath.Join(t.TempDir(), "options")
	harness.Must(t, os.WriteFile(file, []byte(text), 0o644))
	return file
}
