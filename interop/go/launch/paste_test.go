package launch

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// These limits only end a paste that hangs.
const (
	pasteTimeout          = 10 * time.Minute
	pasteWithMavenTimeout = 40 * time.Minute
)

// pageLine is a line of a code block, with its continuation lines. The shell
// shows one prompt for each.
type pageLine struct {
	text string
	// output is what the "#>" lines below a command show.
	output []string
}

func (l pageLine) isCommand() bool { return l.text != "" && !strings.HasPrefix(l.text, "#") }

// pageLines returns the lines of all fenced blocks of a page, in order,
// except for the blocks of Java and of a pom.
func pageLines(t *testing.T, name string) (lines []pageLine) {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(harness.Root(), name))
	harness.Must(t, err)
	inBlock, forShell, continued, command := false, false, false, -1
	for _, text := range strings.Split(string(page), "\n") {
		if strings.HasPrefix(strings.TrimSpace(text), "```") {
			inBlock = !inBlock
			forShell = text != "```java" && text != "```xml"
			continue
		}
		if !inBlock || !forShell {
			continue
		}
		if continued {
			lines[len(lines)-1].text += "\n" + text
		} else {
			lines = append(lines, pageLine{text: text})
		}
		continued = strings.HasSuffix(text, `\`)
		if output, ok := strings.CutPrefix(text, "#>"); ok {
			lines[command].output = append(lines[command].output, strings.TrimPrefix(output, " "))
		} else if lines[len(lines)-1].isCommand() {
			command = len(lines) - 1
		}
	}
	if command < 0 {
		t.Fatalf("%s has no commands", name)
	}
	return lines
}

// terminal describes where a page is pasted.
type terminal struct {
	dir string
	// realMaven runs Maven offline. Otherwise mvn only records its arguments.
	realMaven bool
	// before and after are scripts that run in the same network namespace.
	before, after string
}

// lineResult is what the shell printed for one line, and the line's exit status.
type lineResult struct {
	output []string
	status string
}

// transcript is the result of a paste.
type transcript struct {
	results    []lineResult
	mavenCalls []string
	// after is the output of terminal.after.
	after string
}

// pasteScript is process 1 of its namespaces. The interactive shell has all of
// the text on its standard input from the start, as after a paste, so a command
// that reads standard input consumes the lines that follow. At the end, the
// script lists the processes that still run.
const pasteScript = `
ip link set lo up
cd "$1" || exit
unset KVORUM_TIER "${!ETCD@}"
%s
PATH="$2:$PATH" HISTFILE= PS1= PS2= PROMPT_COMMAND='echo "@status $?"' \
  setsid --wait bash --norc --noediting -i <"$2/pasted" >"$2/output" 2>&1
%s
for process in /proc/[0-9]*; do
  if [ "$process" != /proc/1 ] && grep -qs . "$process/cmdline"; then
    echo "still running: $(tr '\0' ' ' <"$process/cmdline")" >&2
  fi
done`

var (
	statusLine = regexp.MustCompile(`@status (\d+)\n`)
	// notShown matches what the pages omit: log lines, the progress of the
	// first build, and the shell's messages about jobs and its missing terminal.
	notShown = regexp.MustCompile(`^\{"level":|\tinfo\t|^etcd: (building|Maven has fetched) |^\[\d+\][-+ ]|^Terminated|^bash: .*tcsetattr: `)
	// variable matches what differs between runs: lease IDs and the temporary directory.
	variable = regexp.MustCompile(`lease [0-9a-f]{16}|/\S*/tmp\.\w{10}`)
)

// paste gives the lines to one interactive bash in its own network namespace,
// where every port is free. The test fails unless the shell runs every line,
// exits, and leaves no process behind.
func (term terminal) paste(t *testing.T, lines []pageLine) transcript {
	t.Helper()
	harness.NeedsNamespaces(t)
	harness.Needs(t, "ip", "setsid")
	work := openDir(t)
	var text strings.Builder
	for _, line := range lines {
		text.WriteString(line.text + "\n")
	}
	harness.Must(t, os.WriteFile(filepath.Join(work, "pasted"), []byte(text.String()), 0o644))
	timeout, maven := pasteTimeout, "cat >/dev/null" // like any program, Maven may read its standard input
	if term.realMaven {
		program, err := exec.LookPath("mvn")
		harness.Must(t, err)
		timeout, maven = pasteWithMavenTimeout, fmt.Sprintf(`exec '%s' --offline "$@"`, program)
	}
	calls := filepath.Join(work, "maven-calls")
	harness.Must(t, os.WriteFile(calls, nil, 0o644))
	harness.Must(t, os.WriteFile(filepath.Join(work, "mvn"), fmt.Appendf(nil, "#!/bin/sh\necho \"$*\" >>'%s'\n%s\n", calls, maven), 0o755))

	o := harness.Run(timeout, "", nil, "unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child",
		"bash", "-c", fmt.Sprintf(pasteScript, term.before, term.after), "paste", term.dir, work)
	output, _ := os.ReadFile(filepath.Join(work, "output"))
	if o.Status != 0 || o.Stderr != "" {
		t.Fatalf("status %d\n%s\nthe shell printed:\n%s", o.Status, o.Stderr, output)
	}
	results := resultsOf(string(output))
	if len(results) != len(lines) {
		t.Fatalf("the shell ran %d of %d lines; did a command read the others?\n%s", len(results), len(lines), output)
	}
	recorded, err := os.ReadFile(calls)
	harness.Must(t, err)
	return transcript{results, strings.Split(string(recorded), "\n"), o.Stdout}
}

// resultsOf splits the shell's output at its prompts. The first prompt comes
// before the first line.
func resultsOf(output string) (results []lineResult) {
	prompts := statusLine.FindAllStringSubmatchIndex(output, -1)
	for i := 1; i < len(prompts); i++ {
		result := lineResult{status: output[prompts[i][2]:prompts[i][3]]}
		for line := range strings.Lines(output[prompts[i-1][1]:prompts[i][0]]) {
			if !notShown.MatchString(line) {
				result.output = append(result.output, strings.TrimSuffix(line, "\n"))
			}
		}
		results = append(results, result)
	}
	return results
}

// mustMatch checks that each command has succeeded and has printed what the
// page shows. The pages do not show Maven's output.
func (tr transcript) mustMatch(t *testing.T, lines []pageLine) {
	t.Helper()
	for i, line := range lines {
		if !line.isCommand() {
			continue
		}
		result := tr.results[i]
		printed, shown := strings.Join(result.output, "\n"), strings.Join(line.output, "\n")
		if result.status != "0" {
			t.Errorf("%s\nexits with status %s:\n%s", line.text, result.status, printed)
		} else if !strings.HasPrefix(line.text, "mvn ") &&
			variable.ReplaceAllString(printed, "…") != variable.ReplaceAllString(shown, "…") {
			t.Errorf("%s\nprints\n%s\ninstead of\n%s", line.text, printed, shown)
		}
	}
}

// builtCheckout returns this checkout after building it if necessary: the mvn
// that only records its arguments cannot build.
func builtCheckout(t *testing.T) string {
	t.Helper()
	if o := harness.Run(pasteTimeout, "", nil, filepath.Join(harness.Root(), "bin", "etcd"), "--version"); o.Status != 0 {
		t.Fatalf("status %d\n%s", o.Status, o.Stderr)
	}
	return harness.Root()
}

// freshClone returns a repository with the files of this checkout, including
// uncommitted changes, in which nothing is built.
func freshClone(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "clone") // a short path, since the tests create Unix sockets below it
	harness.Must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	sh(t, `
cd "$1"
git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -T - -cf - | tar -xf - -C "$2"
cd "$2"
git init -q
git add -A
git -c user.name=test -c user.email=test@localhost commit -q -m 'A fresh clone'`, harness.Root(), dir)
	return dir
}

// pasteCleanly pastes the lines, checks their output, and checks that they
// leave no file that git would list.
func (term terminal) pasteCleanly(t *testing.T, lines []pageLine) transcript {
	t.Helper()
	harness.Needs(t, "git")
	untracked := func() string { return sh(t, `git -C "$1" ls-files --others --exclude-standard`, term.dir) }
	before := untracked()
	tr := term.paste(t, lines)
	tr.mustMatch(t, lines)
	if after := untracked(); after != before {
		t.Errorf("untracked files before the paste:\n%s\nand after the paste:\n%s", before, after)
	}
	return tr
}
