package harness

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
)

// programs are the packages whose binaries the tests compare against.
var programs = []string{
	"./cmd/etcd",
	"go.etcd.io/bbolt/cmd/bbolt",
	"go.etcd.io/etcd/etcdctl/v3",
	"go.etcd.io/etcd/etcdutl/v3",
}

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

// tools is the directory of the Go binaries, built when one is missing.
var tools = sync.OnceValue(func() string {
	if dir := os.Getenv("KVORUM_TOOLS"); dir != "" {
		return dir
	}
	dir := filepath.Join(Root(), "interop", "target", "go", "bin")
	if err := buildTools(dir); err != nil {
		panic(err)
	}
	return dir
})

func buildTools(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	// Packages are tested in parallel processes: only one of them builds.
	lock, err := os.Create(filepath.Join(dir, ".lock"))
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	complete := true
	for _, name := range []string{"etcd", "etcd-3.6", "etcdctl", "etcdutl", "bbolt"} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			complete = false
		}
	}
	if complete {
		return nil
	}
	if err := goBuild(".", dir+"/", programs...); err != nil {
		return err
	}
	// one module cannot have two versions of etcd
	return goBuild("etcd36", filepath.Join(dir, "etcd-3.6"), "go.etcd.io/etcd/server/v3")
}

func goBuild(module, output string, packages ...string) error {
	build := exec.Command("go", append([]string{"build", "-buildvcs=false", "-o", output}, packages...)...)
	build.Dir = filepath.Join(Root(), "interop", "go", module)
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building the Go programs: %w\n%s", err, out)
	}
	return nil
}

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
