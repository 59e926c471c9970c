package launch

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// imitateCgroups shows the command after $4 the memory cgroup $1 of version $2, with the files that the script $3
// writes. $4 is the root and the place of the mount.
const imitateCgroups = `mount -t tmpfs none /sys/fs/cgroup; cd /sys/fs/cgroup
mkdir -p "${4#* }"; (cd "${4#* }"; eval "$3")
if [ $2 = 2 ]; then
  echo "0::$1" >cgroup; echo "9 8 0:9 $4 rw - cgroup2 cgroup2 rw" >mountinfo
  echo cpuset cpu memory pids >cgroup.controllers; id=0
else
  id=1; echo "cgroup ${4#* } cgroup rw,memory 0 0" >>mounts
  echo "1:memory:$1" >cgroup; echo "9 8 0:9 $4 rw - cgroup cgroup rw,memory" >mountinfo
  for name in cpuset cpu cpuacct pids; do
    mkdir $name; echo "2:$name:/" >>cgroup; echo "9 8 0:9 / $PWD/$name rw - cgroup cgroup rw,$name" >>mountinfo
  done
fi
printf "%s $id 1 1\n" cpuset cpu cpuacct memory pids >cgroups; touch mounts
mount --bind cgroups /proc/cgroups
for file in cgroup mountinfo mounts; do mount --bind $file /proc/$$/$file; done
shift 4; exec "$@"`

func TestTheLauncherFindsEachMemoryLimitThatTheJVMFinds(t *testing.T) {
	harness.NeedsNamespaces(t)
	const limit, none = "echo 536870912 >", "echo 9223372036854771712 >"
	const v1, v2 = " /sys/fs/cgroup/memory", "/ /sys/fs/cgroup"
	for name, c := range map[string]struct{ path, version, files, mount string }{
		"a container":           {"/", "2", limit + "memory.max", v2},
		"a slice":               {"/a/b", "2", "mkdir -p a/b; echo max >a/b/memory.max; " + limit + "a/memory.max", v2},
		"a service, v1":         {"/a/b", "1", "mkdir -p a/b; " + limit + "a/b/memory.limit_in_bytes", "/" + v1},
		"a container, v1":       {"/docker/a", "1", limit + "memory.limit_in_bytes", "/docker/a" + v1},
		"inside a container":    {"/docker/a/b", "1", "mkdir b; " + none + "memory.limit_in_bytes; " + limit + "b/memory.limit_in_bytes", "/docker/a" + v1},
		"another mount point":   {"/a", "1", "mkdir a; " + limit + "a/memory.limit_in_bytes", "/ /sys/fs/cgroup/elsewhere"},
		"an invisible ancestor": {"/ecs/a", "1", none + "memory.limit_in_bytes; echo 1 >memory.use_hierarchy; echo hierarchical_memory_limit 536870912 >memory.stat", "/ecs/a" + v1},
	} {
		o := harness.Run(patience, "", []string{"PATH=/usr/bin:/bin", "KVORUM_JAVA_OPTS=-Xlog:gc+init:stderr -XshowSettings:properties -version"},
			"unshare", "--mount", "sh", "-ec", imitateCgroups, "sh", c.path, c.version, c.files, c.mount, built()+"/bin/etcd")
		ofJVM := regexp.MustCompile(`Memory: (\d+)M`).FindStringSubmatch(o.Stderr)
		if ofJVM == nil || !strings.Contains(o.Stderr, "kvorum.memory.limit = 536870912\n") {
			t.Errorf("%s: the launcher misses the limit, or the JVM names none:\n%s", name, o.Stderr)
		} else if mebibytes, _ := strconv.Atoi(ofJVM[1]); c.version == "1" && mebibytes != 512 {
			// The JVM tells version 2 by the type of the file system, which cannot be imitated.
			t.Errorf("%s: the JVM reads %d MiB", name, mebibytes)
		}
	}
}

func TestALineEndInASettingOfTheLauncherIsNamed(t *testing.T) {
	for _, setting := range []string{"KVORUM_MEMORY=1g", "KVORUM_COMPILER=c1"} {
		if o := harness.Run(patience, "", []string{setting + "\r"}, harness.Subject(), "--print-config"); o.Status != 1 || !strings.Contains(o.Stderr, "CRLF") {
			t.Errorf("%s: status %d\n%s", setting, o.Status, o.Stderr)
		}
	}
}
