package harness

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// ReleaseBin is the directory bin of the built server under test, as its archive has it.
var ReleaseBin = sync.OnceValue(func() string {
	if path := os.Getenv("KVORUM_ETCD"); path != "" {
		return filepath.Dir(path)
	}
	mustPrint(Subject(), "--version") // builds, if the sources have changed
	release, err := filepath.EvalSymlinks(filepath.Join(Root(), "dist", "target", "kvorum"))
	if err != nil {
		panic(err)
	}
	return filepath.Join(release, "bin")
})

// Jar is the jar of that release. It contains the Java client.
func Jar() string { return filepath.Join(ReleaseBin(), "..", "lib", "kvorum.jar") }

// Java is the launcher of a JDK 25, which can run a source file.
var Java = sync.OnceValue(func() string {
	return filepath.Join(mustPrint(filepath.Join(Root(), "bin", "find-jdk")), "bin", "java")
})

func mustPrint(program string, arguments ...string) string {
	command := exec.Command(program, arguments...)
	command.Stderr = os.Stderr
	printed, err := command.Output()
	if err != nil {
		panic(fmt.Errorf("%s: %w", program, err))
	}
	return strings.TrimSpace(string(printed))
}
