package launch

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestTheCompilerIsC1UnlessTheUserOrTheJDKsTLSNeedsC2(t *testing.T) {
	for _, c := range []struct {
		memory, processors, option, choice, level string
		mayAddC2                                  bool
	}{
		{"2g", "2", "", "", "1", true},
		{"2g", "1", "", "", "1", false},
		{"383m", "8", "", "", "1", false},
		{"2g", "1", "", "c2", "4", false},
		{"2g", "8", "", "c1", "1", false},
		{"2g", "2", "-XX:TieredStopAtLevel=4", "", "4", false},
		{"2g", "2", "-Dkvorum.tls.native=false", "", "4", false},
	} {
		options := "KVORUM_JAVA_OPTS=-XX:ActiveProcessorCount=" + c.processors + " " + c.option +
			" -XX:+PrintFlagsFinal -XshowSettings:properties -version"
		env := []string{"KVORUM_MEMORY=" + c.memory, "KVORUM_COMPILER=" + c.choice, options}
		o := harness.Run(patience, "", env, harness.Subject())
		level := regexp.MustCompile(`TieredStopAtLevel += (\d)`).FindStringSubmatch(o.Stdout + o.Stderr)
		mayAddC2 := strings.Contains(o.Stderr, "kvorum.may.add.c2 = true")
		if o.Status != 0 || level == nil || level[1] != c.level || mayAddC2 != c.mayAddC2 {
			t.Errorf("%v: status %d, %v, %v", c, o.Status, level, mayAddC2)
		}
	}
	o := harness.Run(patience, "", []string{"KVORUM_COMPILER=fast"}, harness.Subject(), "--help")
	if o.Status != 1 || !strings.Contains(o.Stderr, "KVORUM_COMPILER takes c1 or c2, not fast") {
		t.Errorf("status %d\n%s", o.Status, o.Stderr)
	}
}

// The JDK does not promise this use of its training data, so each new release must pass.
// A method that the training has missed would be compiled only after 1,000 calls. So would all methods, if a JDK
// ignored the list in the start-up cache.
func TestThePathOfAPutIsCompiledAfterFewPuts(t *testing.T) {
	m := harness.NewMember(t, "ours", harness.Subject())
	compiled := filepath.Join(t.TempDir(), "compiled")
	m.Env = append(os.Environ(), "KVORUM_JAVA_OPTS=-Xbatch -Xlog:jit+compilation=debug:"+compiled)
	m.Start(t)
	client := m.Client(t)
	for range 20 {
		_, err := client.Put(t.Context(), "key", "value")
		harness.Must(t, err)
	}
	log, err := os.ReadFile(compiled) // with -Xbatch, a caller waits for its compilation
	harness.Must(t, err)
	for _, method := range []string{"RaftLoop::afterBatch", "LogLoop::syncBatch", "ApplyLoop::applyRequest"} {
		if !regexp.MustCompile(` 1 +[a-z.]+\.` + method + ` `).Match(log) {
			t.Errorf("%s is not compiled without profiling", method)
		}
	}
}

func TestASettingOfTheJDKsTLSTurnsTheNativeLibrariesOff(t *testing.T) {
	file := optionsFile(t, "-Xss1m\n-Djdk.tls.namedGroups=x25519\n")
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

// The compilers are found by the names of their threads, which the JDK does not promise.
func TestTheCompilersHaveLongerTimeSlicesThanOtherThreads(t *testing.T) {
	if os.Getenv("INVOCATION_ID") != "" {
		t.Skip("a systemd unit can have a filter of system calls")
	}
	m := harness.NewMember(t, "ours", harness.Subject())
	m.Start(t)
	_, err := m.Client(t).Put(t.Context(), "key", "value") // the member serves only after it has set the slices
	harness.Must(t, err)
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/sched", m.Process().Pid()))
	harness.Must(t, err)
	compilers := 0
	for _, thread := range threads {
		text, err := os.ReadFile(thread)
		slice := regexp.MustCompile(`se\.slice +: +(\d+)`).FindSubmatch(text)
		if err != nil {
			continue // the thread has ended
		} else if slice == nil {
			t.Skip("this kernel shows no time slices")
		}
		isCompiler := strings.HasPrefix(string(text), "C1 Compiler")
		if isCompiler {
			compilers++
		}
		if isLong := string(slice[1]) == "20000000"; isLong != isCompiler {
			t.Errorf("slices of %s ns: %.20s", slice[1], text)
		}
	}
	if compilers == 0 && len(threads) > 0 {
		t.Error("no thread has the name of a compiler")
	}
}
