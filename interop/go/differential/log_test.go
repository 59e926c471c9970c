package differential

import (
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// logLine is one line of a log, by its keys.
type logLine map[string]any

// firstLine is the first in a log that has a message; nil when none has.
func firstLine(log, message string) logLine {
	for text := range strings.Lines(log) {
		var line logLine
		if json.Unmarshal([]byte(text), &line) == nil && line["msg"] == message {
			return line
		}
	}
	return nil
}

func TestALifeIsLoggedAlike(t *testing.T) {
	real, ours := runLife(t, "real", harness.Reference()), runLife(t, "ours", harness.Subject())
	for _, message := range slices.Sorted(maps.Keys(real.lines)) {
		want, got := real.lines[message], ours.lines[message]
		if got["level"] != want["level"] {
			t.Errorf("%q: level %v, not %v", message, got["level"], want["level"])
		}
		for key, value := range want {
			if reflect.TypeOf(got[key]) != reflect.TypeOf(value) {
				t.Errorf("%q: %s is %#v, where the real one has %#v", message, key, got[key], value)
			}
		}
	}
	t.Logf("%d messages compared", len(real.lines))

	if harness.SubjectIsReal() {
		return // which logs the hash of a password that it fails to set
	}
	for _, m := range []*harness.Member{ours.first, ours.second} {
		log, err := os.ReadFile(m.LogPath)
		ours.must(err)
		for line := range strings.Lines(string(log)) {
			// as it is, and how its hash begins, plain and in base64
			for _, form := range []string{secret, "$2a$", "JDJhJ"} {
				if strings.Contains(line, form) {
					t.Errorf("a secret in the log: %s", line)
				}
			}
		}
	}
}
