# Starts the JVM of a program. Sourced by the launchers in bin and by the training of their start-up caches (dist/pack),
# which set `home` to the directory of bin, lib and runtime. The options of the server are in server.sh.
#
# It needs a POSIX shell and POSIX tools, and uses the features of Linux where they exist. On Linux, the usual start of
# a tool runs no other program.

fail() {
  echo "${0##*/}: $1" >&2
  case $1 in
    *"$(printf '\r')"*) echo "${0##*/}: the value has a carriage return; the shell keeps that of a CRLF line end" >&2 ;;
  esac
  exit 1
}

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

# ---- What the JVM inherits ----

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

# With these, a JVM would print a line of its own, or load foreign code.
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS JDK_AOT_VM_OPTIONS CLASSPATH

# The JVM would open its own files in the place of a closed standard stream. Go's runtime opens /dev/null there, too.
{ true 3<&0; } 2>/dev/null || exec </dev/null
{ true 3>&1; } 2>/dev/null || exec >/dev/null
true 3>&2 || exec 2>/dev/null

# In a checkout, home is one build. The next build removes it unless a process holds this lock (see checkout.sh).
if [ -e "$home/../../pom.xml" ]; then
  { command -v flock >/dev/null && open_directory "$home" && flock -s "$descriptor"; } 2>/dev/null || true
  [ -e "$home/lib" ] || exec "$0" "$@"
fi

case $home in
  *:*) fail "Java cannot run from a directory with a colon in its name: $home" ;;
esac
jar=$home/lib/kvorum.jar

. "$home/lib/limits.sh"
read_resource_limits

# ---- Which Java ----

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

find_machines_java() {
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

# Sets java to the runtime's copy of `java` that is named $1.
#
# Debian's init scripts find a server with `start-stop-daemon --exec FILE`. That compares FILE with the file that
# /proc/PID/exe names, less a final " (deleted)", and never matches a script. So a server that may come from an init
# script runs a copy with that ending, beside a link to its launcher (see dist/layout.sh). Other servers do not,
# because tools such as needrestart take that process for outdated.
find_own_java() {
  java=$home/runtime/libexec/$1
  [ "$1" = etcd ] && [ -h "$0" ] && [ $$ != 1 ] || return 0
  [ -x /sbin/start-stop-daemon ] && [ ! -d /run/systemd/system ] || return 0
  for directory in "$home"/runtime/init*; do
    [ ! "$directory/etcd" -ef "$0" ] || java=$directory/path/etcd
  done
}

# ---- Options ----

# Nothing of the JVM's own may reach stdout or stderr. The flight recorder takes "off" for the most detailed level, and
# would format each event. The start-up caches must hold no machine code, which would be for the build machine.
# Without a relocation, half of a cache's pages stay unchanged, so the kernel need not copy them, and can drop them.
jvm_options="-Xlog:disable -Xlog:all=off -Xlog:jfr+event=error,jfr+system+event=error:stderr
  -XX:-PrintWarnings -XX:+DisplayVMOutputToStderr -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
  -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching -XX:ArchiveRelocationMode=0
  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
  -Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8"

# The user's options, with those of the files that they name. The launchers choose their own options by these, and give
# the JVM the variable as it is.
users_options=
for option in ${KVORUM_JAVA_OPTS:-}; do
  case $option in
    @*) options_file=${option#@} ;;
    -XX:VMOptionsFile=*) options_file=${option#*=} ;;
    *) options_file= ;;
  esac
  [ ! -f "$options_file" ] || option=$(sed -e 's/^#.*//' -e 's/[[:space:]]#.*//' <"$options_file" | tr -d "\"'\r")
  users_options="$users_options $option"
done

# Whether the server and etcdctl may use the native libraries for TLS. These would ignore the settings of the JDK's TLS,
# and the security policy of another Java.
allows_native_tls() {
  has_own_runtime || return
  case $users_options in
    *-Djdk.tls.* | *-Djavax.net.* | *-Djava.security.properties* | *-Dkvorum.tls.native=false*) return 1 ;;
  esac
}
native_tls=
! allows_native_tls || native_tls=-Dkvorum.tls.native=true
native_libraries=-Djava.library.path=$home/lib

# The JVM refuses to start with two collectors, so the user's replaces the launcher's.
users_collector=
for option in $users_options; do
  case $option in
    -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC | -XX:+UseZGC | -XX:+UseShenandoahGC | -XX:+UseEpsilonGC)
      users_collector=$option
      ;;
  esac
done
tool_collector=${users_collector:--XX:+UseSerialGC}

# A tool mostly runs for a tenth of a second, in which compiling costs more than it gains. The same holds for the code
# that the JDK generates for reflective calls.
tool_options="$jvm_options $tool_collector -XX:CompileThresholdScaling=10 -Djdk.reflect.useNativeAccessorOnly=true"
# etcdctl waits for servers, and needs no C2. Profiles from the training would start compilations that come too late.
etcdctl_options="$tool_options -XX:TieredStopAtLevel=1 -XX:-AOTRecordTraining -XX:-AOTReplayTraining $native_tls"
# SIGHUP, SIGINT, SIGQUIT and SIGTERM kill the process, which a calling shell can tell from an exit status.
default_signals="-Xrs -XX:+DisableAttachMechanism"
etcdutl_options="$tool_options $default_signals"

# Sets space_options for a tool. Its JVM sizes the heap by the machine and the cgroup, but not by the resource limits.
limit_tool() {
  memory_kib=
  fit_into_resource_limits 64
  [ -z "$memory_kib" ] || space_options="$space_options -XX:ReservedCodeCacheSize=32m
    -XX:MaxRAMPercentage=60 -XX:ErgoHeapSizeLimit=$((memory_kib * 3 / 5))k"
}

# Sets cache to the path of the start-up cache $1, or to nothing in an archive without caches. The JVM takes a cache
# only while the jar has the time that it had in the training, and not every copy keeps that time.
jar_time=200001010000
find_cache() {
  cache=$home/lib/$1
  if [ ! -e "$cache" ]; then
    cache=
  elif [ "$cache" -nt "$jar" ] || [ "$cache" -ot "$jar" ]; then
    TZ=UTC0 touch -t "$jar_time" "$home"/lib/*.jar "$home"/lib/*.aot 2>/dev/null
  fi
}

# ---- The start ----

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
    find_own_java "$name"
    [ -x "$java" ] || fail "$java is missing or may not be executed; see NoExecPaths= and ExecPaths="
  else
    find_machines_java
  fi
  # Tools are checked only in a systemd unit, because they start so often.
  if [ "$name" = etcd ]; then
    check_sandbox 32
  elif [ -n "${INVOCATION_ID:-}" ]; then
    check_sandbox 16
  fi
  has_own_runtime || exec "$java" "$@"
  # Only a search of PATH makes sh pass the bare name as argument 0.
  PATH=${java%/*}:$PATH
  exec "$name" "$@"
}
