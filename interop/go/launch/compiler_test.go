package launch

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

func TestTheCompilerFollowsTheMachineUnlessTheUserSelectsOne(t *testing.T) {
	for _, c := range []struct{ memory, processors, option, choice, level string }{
		{"2g", "2", "", "", "4"},
		{"2g", "1", "", "", "1"},
		{"383m", "8", "", "", "1"},
		{"2g", "1", "", "c2", "4"},
		{"2g", "8", "", "c1", "1"},
		{"2g", "1", "-Dkvorum.tls.native=false", "", "4"}, // the JDK's TLS needs C2
	} {
		options := "KVORUM_JAVA_OPTS=-XX:ActiveProcessorCount=" + c.processors + " " + c.option
		env := []string{"KVORUM_MEMORY=" + c.memory, "KVORUM_COMPILER=" + c.choice, options + " -XX:+PrintFlagsFinal -version"}
		o := harness.Run(patience, "", env, harness.Subject())
		level := regexp.MustCompile(`TieredStopAtLevel += (\d)`).FindStringSubmatch(o.Stdout + o.Stderr)
		if o.Status != 0 || level == nil || level[1] != c.level {
			t.Errorf("%v: status %d, %v", c, o.Status, level)
		}
	}
	o := harness.Run(patience, "", []string{"KVORUM_COMPILER=fast"}, harness.Subject(), "--help")
	if o.Status != 1 || !strings.Contains(o.Stderr, "KVORUM_COMPILER takes c1 or c2, not fast") {
		t.Errorf("status %d\n%s", o.Status, o.Stderr)
	}
}

// The JDK does not promise this use of its training data, so each new release must pass.
func TestAQuietMemberRunsItsRequestsInCompiledCodeWithoutProfiling(t *testing.T) {
	m := harness.NewMember(t, "ours", harness.Subject())
	compiled := filepath.Join(t.TempDir(), "compiled")
	m.Env = append(os.Environ(), "KVORUM_COMPILER=c2", "KVORUM_JAVA_OPTS=-Xlog:jit+compilation=debug:"+compiled)
	m.Start(t)
	client := m.Client(t)
	for range 300 {
		_, err := client.Put(t.Context(), "key", "value")
		harness.Must(t, err)
	}
	for _, method := range []string{"RaftLoop::afterBatch", "LogLoop::syncBatch", "ApplyLoop::applyRequest"} {
		level := regexp.MustCompile(` (\d) +[a-z.]+\.` + method + ` `)
		var found [][]string
		for deadline := time.Now().Add(patience); len(found) == 0 && time.Now().Before(deadline); {
			_, err := client.Put(t.Context(), "key", "value")
			harness.Must(t, err)
			log, err := os.ReadFile(compiled)
			harness.Must(t, err)
			found = level.FindAllStringSubmatch(string(log), -1)
		}
		if len(found) == 0 || found[0][1] != "2" {
			t.Errorf("%s is not compiled at level 2: %q", method, found)
		}
	}
}

func TestASettingOfTheJDKsTLSTurnsTheNativeLibrariesOff(t *testing.T) {
	file := filepath.Join(t.TempDir(), "options")
	harness.Must(t, os.WriteFile(file, []byte("-Xss1m\n-Djdk.tls.namedGroups=x25519\n"), 0o644))
	for option, native := range map[string]bool{
		"-Xss1m":                               true,
		"-Djdk.tls.client.cipherSuites=any":    false,
		"-Djavax.net.debug=any":                false,
		"-Djava.security.properties=/dev/null": false,
		"@" + file:                             false,
		"-XX:VMOptionsFile=" + file:            false,
	} {
		for _, program := range []string{harness.Subject(), harness.SubjectTool("etcdctl")} {
			o := harness.Run(patience, "", []string{"KVORUM_JAVA_OPTS=" + option + " -XshowSettings:properties -version"}, program)
			if o.Status != 0 || strings.Contains(o.Stderr, "kvorum.tls.native = true") != native {
				t.Errorf("%s with %s: status %d\n%s", program, option, o.Status, o.Stderr)
			}
		}
	}
}

func TestTheLogNamesTheTlsLibrary(t *testing.T) {
	for option, library := range map[string]string{
		"-Djava.io.tmpdir=/nowhere":    "BoringSSL", // it is not unpacked
		"-Djava.library.path=/nowhere": "JDK",
		"-Djdk.tls.namedGroups=x25519": "JDK",
	} {
		m := harness.NewMember(t, "ours", harness.Subject())
		m.Env = append(os.Environ(), "KVORUM_JAVA_OPTS="+option)
		m.Flags = []string{"--peer-auto-tls", "--warm-up-timeout=10m"} // the second has no effect, and is accepted
		m.Start(t)
		if err := m.Process().AwaitLog(`"library":"`+library+`"`, patience); err != nil {
			t.Errorf("with %s: %v\n%s", option, err, m.LogTail(20))
		}
		m.Kill()
	}
}
