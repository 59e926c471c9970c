package launch

import (
	"regexp"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestTheCollectorFollowsTheMemoryLimitUnlessTheUserSelectsOne(t *testing.T) {
	for _, c := range []struct {
		memory, option, collector string
		trims                     bool
	}{
		{"128m", "", "Serial", false},
		{"383m", "", "Serial", false},
		{"384m", "", "G1", true},
		{"2000g", "", "G1", true},
		{"2g", "-XX:+UseParallelGC", "Parallel", false}, // for which System.gc() is a full collection
	} {
		options := "KVORUM_JAVA_OPTS=" + c.option + " -Xlog:gc:stderr -XshowSettings:properties -version"
		o := harness.Run(patience, "", []string{"KVORUM_MEMORY=" + c.memory, options}, harness.Subject())
		says := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(o.Stderr) }
		if o.Status != 0 || !says("Using "+c.collector) || says(`kvorum\.heap\.trim = true`) != c.trims {
			t.Errorf("%v: status %d\n%s", c, o.Status, o.Stderr)
		}
	}
}
