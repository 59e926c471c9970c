package launch

import (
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
		env := []string{"KVORUM_MEMORY=" + c.memory, "KVORUM_JAVA_OPTS=" + c.options + " -version"}
		if o := harness.Run(patience, "", env, harness.SubjectTool(c.program), "--name=unused"); o.Status != 0 {
			t.Errorf("%v: status %d\n%s", c, o.Status, o.Stderr)
		}
	}
}
