# How our programs start a JVM: sourced by those in bin and by the training of their start-up caches (dist/pack), which
# set `home`, the directory that bin, lib and runtime are in. The options of the JVM stand here and nowhere else.
#
# It needs a POSIX shell and POSIX tools, and uses what Linux has beyond them only where it is there. The usual start
# of a tool on Linux runs no other program.

has_utf8_locale() {
  [ -d /usr/lib/locale/C.utf8 ] || [ -d /usr/lib/locale/C.UTF-8 ] && return
  locales=$(locale -a 2>/dev/null) || return 0 # musl has no such program, and knows every name
  case $locales in
    *C.utf8* | *C.UTF-8*) ;;
    *) return 1 ;;
  esac
}

# Every byte of a file's name survives this locale. Some shells complain where the machine does not know it.
if has_utf8_locale; then
  { LC_ALL=C.UTF-8; } 2>/dev/null
  export LC_ALL
fi
# these make a JVM talk before anything else does, or load what is not ours
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS JDK_AOT_VM_OPTIONS CLASSPATH

fail() {
  echo "${0##*/}: $1" >&2
  exit 1
}

# The JVM would open its own files in the place of a closed standard stream. Go's runtime opens /dev/null there, too.
{ true 3<&0; } 2>/dev/null || exec </dev/null
{ true 3>&1; } 2>/dev/null || exec >/dev/null
true 3>&2 || exec 2>/dev/null

# Opens the directory $1 as a descriptor that the caller has not passed in, and sets `descriptor` to its number.
open_directory() {
  for descriptor in 9 8 7 6 5 4 3; do
    if ! { true <&"$descriptor"; } 2>/dev/null; then
      eval "command exec $descriptor<\"\$1\""
      return
    fi
  done
  return 1
}

# In a checkout home is a copy of what was built, which later builds remove once nobody holds it. Without
# `flock` they remove nothing.
if [ -e "$home/../../pom.xml" ]; then
  { command -v flock >/dev/null && open_directory "$home" && flock -s "$descriptor"; } 2>/dev/null || true
  [ -e "$home/lib" ] || exec "$0" "$@"
fi

# The portable archive has no runtime of its own.
java=$home/runtime/bin/java
has_own_runtime() {
  [ -z "${KVORUM_JAVA_HOME:-}" ] && [ -d "$home/runtime" ]
}

is_java_25() {
  if [ -r "${java%/bin/java}/release" ]; then
    while read -r line || [ -n "$line" ]; do
      case $line in
        'JAVA_VERSION="25'[.\"-]*) return 0 ;;
      esac
    done <"${java%/bin/java}/release"
    return 1
  fi
  # a link, or a program that chooses a Java
  case $("$java" -Xmx16m -XX:+UseSerialGC -version 2>&1) in
    *' version "25'[.\"-]*) ;;
    *'during initialization of VM'*) ;; # a limit or a sandbox, and no reason to blame the version
    *) return 1 ;;
  esac
}

# Sets java to the machine's, for a start without our own runtime.
find_java() {
  if [ -n "${KVORUM_JAVA_HOME:-}" ]; then
    java=$KVORUM_JAVA_HOME/bin/java
    is_java_25 || fail "KVORUM_JAVA_HOME is no Java 25: $KVORUM_JAVA_HOME"
  elif [ -n "${JAVA_HOME:-}" ]; then
    java=$JAVA_HOME/bin/java
    is_java_25 || fail "JAVA_HOME is no Java 25: $JAVA_HOME; set KVORUM_JAVA_HOME to one"
  else
    java=$(command -v java) || fail "there is no java on the PATH; install Java 25, or set KVORUM_JAVA_HOME to it"
    is_java_25 || fail "the java on the PATH is no Java 25: $java; set KVORUM_JAVA_HOME to one"
  fi
}

case $home in
  *:*) fail "Java cannot run from a directory with a colon in its name: $home" ;;
esac
jar=$home/lib/kvorum.jar

# Sets space_bytes, data_bytes and tasks to the limits on address space, data and threads, or to nothing.
read_limits() {
  space_bytes='' data_bytes='' tasks=''
  [ -r /proc/self/limits ] || return 0
  while read -r _ first second third _; do
    case $first:$second:$third in
      data:size:[0-9]*) data_bytes=$third ;;
      processes:[0-9]*) tasks=$second tasks_setting='LimitNPROC= (ulimit -u)' ;;
      address:space:[0-9]*) space_bytes=$third && break ;;
      address:*) break ;;
    esac
  done </proc/self/limits
}
read_limits

# Lowers memory_kib to what the setting $1, of $2 bytes, leaves: beyond the first $3 MiB, one part in $4.
lower_to_setting() {
  [ $(($2 >> 20)) -ge $(($3 + $4 * least_mib)) ] ||
    fail "$1 allows $(($2 >> 20)) MiB; this needs at least $(($3 + $4 * least_mib)) MiB"
  lower_to $((($2 - ($3 << 20)) / $4))
}

# Lowers memory_kib, but not below $1 MiB, until a JVM fits into the limits, and sets space_options for that.
space_options=
fit_into_limits() {
  least_mib=$1
  # Classes, code and stacks come first. Mapped databases take half of the remaining address space.
  [ -z "$data_bytes" ] || lower_to_setting 'LimitDATA= (ulimit -d)' "$data_bytes" 192 1
  [ -n "$space_bytes" ] || return 0
  lower_to_setting 'LimitAS= (ulimit -v)' "$space_bytes" 512 2
  space_options=-XX:CompressedClassSpaceSize=64m
  export MALLOC_ARENA_MAX=1 # each further one reserves 64 MiB
}

# The same for a tool, whose JVM would take its sizes from the machine's memory alone.
limit_tool() {
  [ -n "$space_bytes$data_bytes" ] || return 0
  find_memory
  fit_into_limits 64
  space_options="$space_options -XX:ReservedCodeCacheSize=32m ${memory_kib:+-XX:MaxRAM=${memory_kib}k}
    -XX:MaxRAMPercentage=60"
}

# Lowers tasks to the limit of the cgroup $1, which is a directory.
lower_to_tasks() {
  { read -r most <"$1/pids.max"; } 2>/dev/null && [ "$most" != max ] || return 0
  [ -n "$tasks" ] && [ "$tasks" -le "$most" ] || tasks=$most tasks_setting='TasksMax= (pids.max)'
}

# Names the setting under which the JVM $1 cannot start; the JVM itself gives a wrong cause. $2 is the number of
# threads that it needs. It takes some milliseconds.
check_sandbox() {
  if [ -r /proc/self/cgroup ]; then
    while IFS=: read -r _ controllers path; do
      case $controllers in
        '' | pids) lower_to_tasks "/sys/fs/cgroup/$controllers$path" ;;
      esac
    done </proc/self/cgroup
  fi
  [ "${tasks:-$2}" -ge "$2" ] || fail "$tasks_setting allows $tasks threads; this needs at least $2"
  # A JVM tries to make memory executable before it reads its options, and ends at the first unknown one.
  case $("$1" -XX:+NoSuchOption 2>&1) in
    *'page as executable'*)
      fail "Java needs writable, executable memory, which MemoryDenyWriteExecute=yes or a security module denies"
      ;;
    *'failed to map segment'*) fail "the libraries of $1 may not be executed; see NoExecPaths= and ExecPaths=" ;;
    *libjli*) [ -d /proc/self ] || fail "Java needs /proc; see InaccessiblePaths= and MountAPIVFS=" ;;
  esac
}

# Sets programs to the directory of the copy of `java` that is named $1.
#
# Debian's init scripts find a server with `start-stop-daemon --exec FILE`. That compares FILE with the file that
# /proc/PID/exe names, less a final " (deleted)", and never matches a script. So a server that may come from an init
# script runs a copy with that ending, beside a link to its launcher (see dist/layout.sh). Other servers do not,
# because tools such as needrestart take that process for outdated.
find_programs() {
  programs=$home/runtime/libexec
  [ "$1" = etcd ] && [ -h "$0" ] && [ $$ != 1 ] || return 0
  [ -x /sbin/start-stop-daemon ] && [ ! -d /run/systemd/system ] || return 0
  for directory in "$home"/runtime/init*; do
    [ ! "$directory/etcd" -ef "$0" ] || programs=$directory/path
  done
}

# Replaces the shell with a JVM whose process is named $1. The other arguments are the JVM's.
exec_java() {
  name=$1
  shift
  # A JVM does not start in a removed directory. It starts in a directory where no file can be created, and resolves
  # relative paths through a descriptor of the removed one.
  if ! [ "${PWD:-}" -ef . ] && [ -z "$(pwd -P 2>/dev/null)" ]; then
    [ -d /proc/self/task ] || fail "the working directory has been removed"
    ! open_directory . 2>/dev/null || set -- "-Duser.dir=/proc/self/fd/$descriptor" "$@"
    cd /proc/self/task || exit 1
  fi
  if has_own_runtime; then
    find_programs "$name"
    java=$programs/$name
    [ -x "$java" ] || fail "$java is missing or may not be executed; see NoExecPaths= and ExecPaths="
  else
    find_java
  fi
  # Tools are checked only in a systemd unit, because they start so often.
  if [ "$name" = etcd ]; then
    check_sandbox "$java" 32
  elif [ -n "${INVOCATION_ID:-}" ]; then
    check_sandbox "$java" 16
  fi
  has_own_runtime || exec "$java" "$@"
  # Only a search of PATH makes sh pass the bare name as argument 0.
  PATH=$programs:$PATH
  exec "$name" "$@"
}

# The start-up caches must hold no machine code: it would be for the processor of the build machine.
portable_cache="-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching"

# Nothing of the JVM's own may reach stdout or stderr. The flight recorder takes "off" for the most detailed level, and
# would format each event.
jvm_options="-Xlog:disable -Xlog:all=off -Xlog:jfr+event=error,jfr+system+event=error:stderr
  -XX:-PrintWarnings -XX:+DisplayVMOutputToStderr
  -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError $portable_cache
  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
  -Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8"

# One pool of network buffers, with chunks of 1 MiB. The gRPC client of `etcd grpc-proxy` uses it too. A thread keeps few
# free buffers for itself, and none of the large ones in which the JDK copies from the heap to a file.
buffers="-Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7 -Dio.grpc.netty.useCustomAllocator=false
  -Dio.netty.allocator.smallCacheSize=4 -Dio.netty.allocator.normalCacheSize=2 -Djdk.nio.maxCachedBufferSize=262144"

# With less inlining, the optimizing compiler needs less than half the time. The compilers free their memory in pieces
# that the C library keeps unless it is told to trim.
compiler="-XX:FreqInlineSize=100 -XX:InlineSmallCode=800 -XX:MaxInlineLevel=8 -XX:TrimNativeHeapInterval=10000"

# What the start-up cache of the server is tied to: a JVM with others ignores it. Without a relocation, half of the
# cache's pages stay unchanged, so the kernel can share and drop them.
server_options="$jvm_options -XX:+UseCompactObjectHeaders -XX:ArchiveRelocationMode=0 $compiler
  -Dslf4j.provider=dev.kvorum.daemon.log.LogProvider -Dslf4j.internal.verbosity=ERROR
  -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled $buffers"
# For the training. G1 and the serial collector share the cache, and set_heap chooses between them.
collector=-XX:+UseSerialGC

# For what mostly lives a tenth of a second, in which compiling costs more than it gains. Nor does it pay to generate
# code for reflective calls.
tool_options="$jvm_options -XX:+UseSerialGC -XX:CompileThresholdScaling=10 -Djdk.reflect.useNativeAccessorOnly=true"
# What waits for servers need never be compiled well; hashing a database does. Profiles from the training would only
# start compilations that come too late.
etcdctl_options="$tool_options -XX:TieredStopAtLevel=1 -XX:-AOTRecordTraining -XX:-AOTReplayTraining"
# The library for TLS is in lib. Another Java may have a security policy, which only its own TLS obeys.
! has_own_runtime || etcdctl_options="$etcdctl_options -Dkvorum.tls.native=true"
native_libraries=-Djava.library.path=$home/lib

# Sets native_options for a server, which uses the libraries for all its cryptography.
set_native_options() {
  native_options=
  case ${KVORUM_JAVA_OPTS:-} in
    *-Djdk.tls.* | *-Djavax.net.* | *-Djava.security.properties*) return ;; # the libraries would ignore these
    *-Dkvorum.tls.native=false*) return ;;
  esac
  set -- "$home"/lib/libnetty_tcnative*
  ! has_own_runtime || [ ! -e "$1" ] || native_options=-Dkvorum.tls.native=true
}

# SIGHUP, SIGINT, SIGQUIT and SIGTERM kill the process, which a calling shell can tell from an exit status.
default_signals="-Xrs -XX:+DisableAttachMechanism"
etcdutl_options="$tool_options $default_signals"
backup_options="$tool_options -XX:CompileThresholdScaling=1 -XX:MaxRAMPercentage=60"

# Sets cache to the path of the start-up cache $1, or to nothing in an archive without caches. The JVM takes a cache
# only while the jar has the time it had in training, and not every copying keeps it.
jar_time=200001010000
find_cache() {
  cache=$home/lib/$1
  if [ ! -e "$cache" ]; then
    cache=
  elif [ "$cache" -nt "$jar" ] || [ "$cache" -ot "$jar" ]; then
    TZ=UTC0 touch -t "$jar_time" "$home"/lib/*.jar "$home"/lib/*.aot 2>/dev/null
  fi
}

# Lowers memory_kib to a limit in bytes, if it is one.
lower_to() {
  case $1 in
    *[!0-9]* | '' | ????????????????*) return ;; # "max", or so much that nobody has it
  esac
  [ -n "$memory_kib" ] && [ $(($1 / 1024)) -ge "$memory_kib" ] || memory_kib=$(($1 / 1024))
}

# Lowers memory_kib to the limit file $3 of the cgroup $2 below the mount $1, and of those above it.
lower_to_cgroup() {
  cgroup=$2
  while :; do
    { IFS= read -r bytes <"$1$cgroup/$3"; } 2>/dev/null && lower_to "$bytes"
    case $cgroup in
      */*) cgroup=${cgroup%/*} ;;
      *) return ;;
    esac
  done
}

# Sets memory_kib to KVORUM_MEMORY.
read_memory() {
  # 512MB and Kubernetes' 512Mi are 512m, too
  amount=${KVORUM_MEMORY%[bB]}
  amount=${amount%i}
  number=${amount%[kKmMgG]}
  case $number in
    *[!0-9]* | '' | ????????????????*)
      fail "KVORUM_MEMORY takes an amount such as 512m, 2g or 536870912, not $KVORUM_MEMORY"
      ;;
  esac
  case $amount in
    *[kK]) memory_kib=$number ;;
    *[mM]) memory_kib=$((number * 1024)) ;;
    *[gG]) memory_kib=$((number * 1048576)) ;;
    *) memory_kib=$((number / 1024)) ;;
  esac
  [ "$memory_kib" -ge 131072 ] || fail "KVORUM_MEMORY is less than the 128m it takes: $KVORUM_MEMORY"
}

# Sets memory_kib to the machine's memory, or less if the cgroups of this process say so. It is empty if nothing tells.
find_memory() {
  memory_kib=
  if [ -r /proc/meminfo ]; then
    while read -r name value _; do
      [ "$name" = MemTotal: ] && memory_kib=$value && break
    done </proc/meminfo
  elif pages=$(getconf _PHYS_PAGES 2>/dev/null) && [ "$pages" -gt 0 ] 2>/dev/null; then
    lower_to $((pages * $(getconf PAGESIZE)))
  else
    lower_to "$(PATH=$PATH:/usr/sbin:/sbin sysctl -n hw.memsize 2>/dev/null)"
  fi
  [ -r /proc/self/cgroup ] || return 0
  # "id:controllers:path" a line; version 2 has no controllers
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,)
        lower_to_cgroup /sys/fs/cgroup "${path%/}" memory.max
        # above this limit the kernel throttles the process
        lower_to_cgroup /sys/fs/cgroup "${path%/}" memory.high
        ;;
      *,memory,*) lower_to_cgroup /sys/fs/cgroup/memory "${path%/}" memory.limit_in_bytes ;;
    esac
  done 2>/dev/null </proc/self/cgroup
}

# With less memory, a member is small.
small_kib=393216

# Divides memory_kib: half of it (less on small machines) for the heap, an eighth for network buffers. The rest is for
# code, classes, the compiler's own needs and the pages of the db. docs/adr/0008 has the figures.
set_heap() {
  if [ -n "${KVORUM_MEMORY:-}" ]; then
    read_memory
  else
    find_memory
  fi
  fit_into_limits 128
  if [ -z "$memory_kib" ]; then
    heap_options=-XX:MaxRAMPercentage=50
    collector=
    return
  fi
  heap_kib=$((memory_kib / 2))
  [ "$memory_kib" -ge "$small_kib" ] || heap_kib=$((memory_kib * 2 / 5))
  # From 32 GB on references are twice as long: such a heap holds no more than this one until it has some 45 GB, takes
  # no start-up cache, and is collected for longer. What a member keeps in its heap, a billion keys, fits.
  [ "$heap_kib" -le 32505856 ] || heap_kib=32505856
  direct_kib=$((heap_kib / 4))
  code_kib=$((memory_kib / 8))
  [ "$code_kib" -le 98304 ] || code_kib=98304
  heap_options="-Xmx${heap_kib}k -XX:MaxDirectMemorySize=${direct_kib}k -XX:ReservedCodeCacheSize=${code_kib}k
    -Dkvorum.memory.limit=$((memory_kib * 1024))"
  case ${KVORUM_JAVA_OPTS:-} in
    *-XX:+Use*GC*) collector= ;; # the user's own, without our options for it
    *) set_collector ;;
  esac
  limit_threads
}

# Lowers processors to the CPU quota of the cgroup $2 below the mount $1, and of those above it.
lower_to_quota() {
  cgroup=$2
  while :; do
    if read -r quota period <"$1$cgroup/cpu.max" ||
      { read -r quota <"$1$cgroup/cpu.cfs_quota_us" && read -r period <"$1$cgroup/cpu.cfs_period_us"; }; then
      case $quota in
        *[!0-9]* | '') ;; # "max" or -1
        *) [ "$quota" -ge $((processors * period)) ] || processors=$(((quota + period - 1) / period)) ;;
      esac
    fi
    case $cgroup in
      */*) cgroup=${cgroup%/*} ;;
      *) return ;;
    esac
  done
}

# Sets count to the number of processors in the list $1, such as "0-3,8".
count_processors() {
  count=0 ranges=$1
  while [ -n "$ranges" ]; do
    range=${ranges%%,*}
    count=$((count + ${range#*-} - ${range%-*} + 1))
    ranges=${ranges#"$range"}
    ranges=${ranges#,}
  done
}

# Sets processors to the number that the JVM will see: what it is told, else what the affinity mask and cgroups allow.
# It is 0 without /proc.
set_processors() {
  processors=0
  case ${KVORUM_JAVA_OPTS:-} in
    *-XX:ActiveProcessorCount=[1-9]*)
      processors=${KVORUM_JAVA_OPTS##*-XX:ActiveProcessorCount=}
      processors=${processors%%[!0-9]*}
      return
      ;;
  esac
  [ -r /proc/self/status ] && [ -r /proc/self/cgroup ] || return 0
  while read -r name ranges; do
    [ "$name" != Cpus_allowed_list: ] || break
  done </proc/self/status
  count_processors "${ranges:-}"
  processors=$count
  # the mask of a virtual machine may also have processors that are not plugged in
  read -r ranges </sys/devices/system/cpu/online && count_processors "$ranges"
  [ "$count" -ge "$processors" ] || processors=$count
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) lower_to_quota /sys/fs/cgroup "${path%/}" ;;
      *,cpu,*) lower_to_quota /sys/fs/cgroup/cpu "${path%/}" ;;
    esac
  done </proc/self/cgroup
}

# Limits the threads of the collector and the compilers on a machine that has more processors than heap_kib is good for.
# The class Processors limits all other threads by the same rule.
limit_threads() {
  usable=$((heap_kib / 65536))
  [ "$usable" -ge 2 ] || usable=2
  [ "$processors" -le "$usable" ] ||
    heap_options="$heap_options -XX:ParallelGCThreads=$usable -XX:CICompilerCount=$((2 + usable / 4))"
}

# Sets compiler_options by KVORUM_COMPILER, or by processors and memory_kib. docs/adr/0014 has the reasons.
set_compiler() {
  choice=c2
  if [ -n "$native_options" ] && { [ "$processors" -eq 1 ] || [ "${memory_kib:-$small_kib}" -lt "$small_kib" ]; }; then
    choice=c1
  fi
  # what was hot in the training is compiled as soon as its class is used
  compiler_options="-XX:+UnlockExperimentalVMOptions -XX:+AOTCompileEagerly"
  case ${KVORUM_COMPILER:-$choice} in
    c1) compiler_options="$compiler_options -XX:TieredStopAtLevel=1" ;;
    c2) [ -z "$cache" ] || [ -z "$native_options" ] || compiler_options="$compiler_options $late_c2" ;;
    *) fail "KVORUM_COMPILER takes c1 or c2, not $KVORUM_COMPILER" ;;
  esac
}

# C2 gets a method of the trained request path after 130,000 calls, and any other after 30,000.
late_c2="-XX:Tier2ProfileDelayFactor=100
  -XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=500 -XX:Tier3CompileThreshold=6000
  -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=3600 -XX:Tier4CompileThreshold=90000
  -XX:Tier4BackEdgeThreshold=240000"

# Chooses the collector and its options for heap_kib. docs/adr/0008 has the reasons.
set_collector() {
  young_kib=$((heap_kib / 4))
  [ "$young_kib" -le 49152 ] || young_kib=49152
  if [ "$memory_kib" -lt "$small_kib" ]; then
    # Too few regions for G1, and little enough data for a full collection.
    collector="-XX:+UseSerialGC -Xmn${young_kib}k -XX:SurvivorRatio=4 -Xms$((young_kib * 5 / 4))k
      -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=30"
    return
  fi
  # The heap grows a region at a time, and HeapTrimmer starts the concurrent cycles that shrink it again.
  collector="-XX:+UseG1GC -XX:MaxGCPauseMillis=40 -XX:G1MixedGCCountTarget=64 -XX:G1HeapRegionSize=4m
    -XX:NewSize=32m -XX:MaxNewSize=${young_kib}k
    -XX:InitialHeapSize=72m -XX:MinHeapSize=24m -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=50
    -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70 -XX:G1PeriodicGCInterval=300000
    -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0 -XX:GCTimeRatio=3
    -XX:+ExplicitGCInvokesConcurrent -Dkvorum.heap.trim=true"
  # Copying the same survivors again would use up the CPU quota of a period.
  [ "${processors:-0}" -ne 1 ] || collector="$collector -XX:MaxTenuringThreshold=0"
}
