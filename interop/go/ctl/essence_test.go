package ctl

import (
	"regexp"
	"slices"
	"strings"

	"kvorum.dev/interop/harness"
)

var (
	logLine    = regexp.MustCompile(`(?m)^\{"level":.*\n|^\d{4}/\d\d/\d\d .*\n`)
	usage      = regexp.MustCompile(`(?s)(^|\n)(Usage|The following options [\w ]+):\n.*`)
	helpOffers = regexp.MustCompile(`(?m)^  ([a-z][\w-]*) |^ *(?:(-\w), )?(--[\w-]+)`)
)

// ownCommands are those that etcd's etcdctl does not have.
var ownCommands = []string{"diff", "doctor", "du", "export", "history", "import", "revert", "top"}

// essence is what the outcomes of two different tools must share: their logs
// and the sentences of their help are their own. Of help there remain the
// commands and flags that it offers.
func essence(o harness.Outcome) harness.Outcome {
	o.Stdout = logLine.ReplaceAllString(o.Stdout, "") // a terminal shows both streams
	o.Stderr = logLine.ReplaceAllString(o.Stderr, "")
	if at := usage.FindStringIndex(o.Stderr); at != nil {
		o.Stderr = o.Stderr[:at[0]] + offers(o.Stderr[at[0]:])
	}
	if usage.MatchString(o.Stdout) {
		o.Stdout = offers(usage.FindString(o.Stdout))
	}
	return o
}

func offers(help string) string {
	var found []string
	for _, match := range helpOffers.FindAllStringSubmatch(help, -1) {
		found = append(found, strings.Join(match[1:], ""))
	}
	found = slices.DeleteFunc(found, func(name string) bool { return slices.Contains(ownCommands, name) })
	slices.Sort(found)
	return "\nhelp offers " + strings.Join(slices.Compact(found), " ") // each example begins with the tool's name
}
