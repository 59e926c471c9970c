# Reads what the machine, the cgroups and the resource limits allow this process. Sourced by jvm.sh.
#
# The JVM reads some of the same files, but too late: its collector, its compilers and the sizes outside its heap can
# only be chosen by options. It also ignores memory.high, and does not start under a low LimitAS= or LimitDATA=.

# Fails for "max", for -1, and for the huge number by which cgroup v1 means no limit.
is_number() {
  case $1 in
    *[!0-9]* | '' | ????????????????*) return 1 ;;
  esac
}

# Sets number to the first word of the file $1, and fails unless that is a number.
read_number() {
  read -r number _ <"$1" && is_number "$number"
}

# Calls the function $2 with the directory of this process's cgroup for the controller $1, and with each ancestor.
each_cgroup() {
  [ -r /proc/self/cgroup ] || return 0
  # A line is "id:controllers:path". Version 2 has no controllers.
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) mount=/sys/fs/cgroup ;;
      *,"$1",*) mount=/sys/fs/cgroup/$1 ;;
      *) continue ;;
    esac
    [ -d "$mount" ] || find_cgroup_mount "$1"
    path=${path%/}/
    # A container's mount begins at its own cgroup, so it lacks the first part of the path.
    while [ "$path" != / ] && [ ! -d "$mount$path" ]; do
      path=/${path#/*/}
    done
    while [ -n "$path" ]; do
      path=${path%/*}
      "$2" "$mount$path" 2>/dev/null
    done
  done </proc/self/cgroup
}

# Sets mount to where version 1 has the controller $1, if it is mounted.
find_cgroup_mount() {
  while read -r _ directory type options _; do
    case $type,$options, in
      cgroup,"$1",* | cgroup,*,"$1",*) mount=$directory ;;
    esac
  done </proc/self/mounts
}

# ---- Resource limits ----

# Sets space_bytes, data_bytes and tasks to the limits on address space, data and threads, or to nothing. `ulimit` would
# need a subshell for each.
read_resource_limits() {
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

# Lowers memory_kib, but not below $1 MiB, until a JVM fits into the resource limits. Sets space_options for that.
fit_into_resource_limits() {
  least_mib=$1 space_options=
  # Classes, code and stacks come first. Mapped databases take half of the remaining address space.
  [ -z "$data_bytes" ] || lower_to_setting 'LimitDATA= (ulimit -d)' "$data_bytes" 192 1
  [ -n "$space_bytes" ] || return 0
  lower_to_setting 'LimitAS= (ulimit -v)' "$space_bytes" 512 2
  space_options=-XX:CompressedClassSpaceSize=64m
  export MALLOC_ARENA_MAX=1 # each further arena reserves 64 MiB
}

# Lowers memory_kib to what the setting $1, of $2 bytes, leaves: beyond the first $3 MiB, one part in $4.
lower_to_setting() {
  [ $(($2 >> 20)) -ge $(($3 + $4 * least_mib)) ] ||
    fail "$1 allows $(($2 >> 20)) MiB; this needs at least $(($3 + $4 * least_mib)) MiB"
  lower_memory $((($2 - ($3 << 20)) / $4))
}

# ---- Memory ----

# Sets memory_kib to the machine's memory, or to the lowest limit of the cgroups. It is empty if nothing tells.
find_memory() {
  memory_kib=
  if [ -r /proc/meminfo ]; then
    while read -r name value _; do
      [ "$name" = MemTotal: ] && memory_kib=$value && break
    done </proc/meminfo
  elif pages=$(getconf _PHYS_PAGES 2>/dev/null) && [ "$pages" -gt 0 ] 2>/dev/null; then
    lower_memory $((pages * $(getconf PAGESIZE)))
  else
    lower_memory "$(PATH=$PATH:/usr/sbin:/sbin sysctl -n hw.memsize 2>/dev/null)"
  fi
  each_cgroup memory lower_memory_to_cgroup
}

lower_memory_to_cgroup() {
  # Above memory.high, the kernel throttles the process.
  for file in memory.max memory.high memory.limit_in_bytes; do
    ! read_number "$1/$file" || lower_memory "$number"
  done
  # With version 1, a container does not see the directories of its ancestors, but only their lowest limit.
  [ -e "$1/memory.limit_in_bytes" ] && [ -r "$1/memory.stat" ] || return 0
  while read -r name value; do
    [ "$name" != hierarchical_memory_limit ] || lower_memory "$value"
  done <"$1/memory.stat"
}

# Lowers memory_kib to $1 bytes.
lower_memory() {
  is_number "$1" || return 0
  [ -n "$memory_kib" ] && [ $(($1 / 1024)) -ge "$memory_kib" ] || memory_kib=$(($1 / 1024))
}

# ---- Processors ----

# Sets processors to the number that the affinity mask and the cgroups allow. It is 0 without /proc.
find_processors() {
  processors=0
  [ -r /proc/self/status ] || return 0
  while read -r name ranges; do
    [ "$name" != Cpus_allowed_list: ] || break
  done </proc/self/status
  count_processors "$ranges"
  processors=$count
  # The mask of a virtual machine may also have processors that are not plugged in.
  { read -r ranges </sys/devices/system/cpu/online; } 2>/dev/null && count_processors "$ranges"
  [ "$count" -ge "$processors" ] || processors=$count
  each_cgroup cpu lower_processors_to_cgroup
}

# Sets count to the number of processors in the list $1, such as "0-3,8".
count_processors() {
  count=0 ranges=$1${1:+,}
  while [ -n "$ranges" ]; do
    range=${ranges%%,*} ranges=${ranges#*,}
    count=$((count + ${range#*-} - ${range%-*} + 1))
  done
}

lower_processors_to_cgroup() {
  read -r quota period <"$1/cpu.max" ||
    { read -r quota <"$1/cpu.cfs_quota_us" && read -r period <"$1/cpu.cfs_period_us"; } || return 0
  is_number "$quota" || return 0
  [ "$quota" -ge $((processors * period)) ] || processors=$(((quota + period - 1) / period))
}

# ---- Sandboxes ----

# Names the setting under which `java` cannot start, because the JVM gives a wrong cause. $1 is the number of threads
# that it needs.
check_sandbox() {
  each_cgroup pids lower_tasks_to_cgroup
  [ "${tasks:-$1}" -ge "$1" ] || fail "$tasks_setting allows $tasks threads; this needs at least $1"
  # Only an attempt shows whether memory may become executable. With this option, the JVM makes the attempt and ends
  # before it has a heap, after some milliseconds.
  error=$("$java" -Xinternalversion 2>&1) && return
  echo "$error" >&2
  [ -d /proc/self ] || fail "Java needs /proc; see InaccessiblePaths= and MountAPIVFS="
  fail "Java cannot start. It needs writable, executable memory, which MemoryDenyWriteExecute=yes or a security module\
 denies. It must also be allowed to execute its libraries; see NoExecPaths= and ExecPaths="
}

lower_tasks_to_cgroup() {
  read_number "$1/pids.max" || return 0
  [ -n "$tasks" ] && [ "$tasks" -le "$number" ] || tasks=$number tasks_setting='TasksMax= (pids.max)'
}
