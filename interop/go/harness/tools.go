package harness

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// Root is the repository's top directory.
var Root = sync.OnceValue(func() string {
	dir, err := os.Getwd()
	if err != nil {
		panic(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "interop", "go", "go.mod")); err == nil {
			return dir
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			panic("the tests must run inside the repository")
		}
		dir = parent
	}
})

// tools is the directory of the Go binaries, which interop/build-etcd keeps up to date.
var tools = sync.OnceValue(func() string {
	if dir := os.Getenv("KVORUM_TOOLS"); dir != "" {
		return dir
	}
	build := exec.Command(filepath.Join(Root(), "interop", "build-etcd"))
	build.Stderr = os.Stderr
	dir, err := build.Output()
	if err != nil {
		panic(fmt.Errorf("building the Go programs: %w", err))
	}
	return strings.TrimSpace(string(dir))
})

// Tool is the path of a real Go binary: etcd, etcd-3.6, etcdctl, etcdutl or bbolt.
func Tool(name string) string { return filepath.Join(tools(), name) }

// Reference is the path of the real etcd server.
func Reference() string { return Tool("etcd") }

// Subject is the path of the server under test.
func Subject() string {
	if path := os.Getenv("KVORUM_ETCD"); path != "" {
		return path
	}
	return filepath.Join(Root(), "bin", "etcd")
}

// SubjectTool is the path of a command line tool under test, etcdctl or etcdutl:
// KVORUM_ETCDCTL and KVORUM_ETCDUTL, or else the repository's own.
func SubjectTool(name string) string {
	if path := os.Getenv("KVORUM_" + strings.ToUpper(name)); path != "" {
		return path
	}
	return filepath.Join(Root(), "bin", name)
}

// Both is the real Go tool and ours.
func Both(name string) []string { return []string{Tool(name), SubjectTool(name)} }

// SubjectIsReal tells whether the subject is a Go program: the real etcd. Only
// tests of what Kvorum deliberately does better than etcd may ask.
func SubjectIsReal() bool {
	_, err := buildinfo.ReadFile(Subject())
	return err == nil
}
