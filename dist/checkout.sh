# Keeps the builds of a checkout, and builds when the sources have changed. Sourced by the launchers in bin, by
# dist/build and by dist/pack, with `home` set to the top of the checkout. The functions use_* set `home` to a build.
#
# Each build is a directory build/kvorum.* that never changes, so that running members do not notice the next build.
# dist/target/kvorum links to the newest. A process holds a shared lock on the build that it runs from (jvm.sh), and the
# next build removes all others.
#
# POSIX tools suffice. It uses flock, setsid and `find -cnewer` where they exist. Without flock, old builds stay.

root=$home
target=$root/dist/target
program=${0##*/}

say() {
  echo "$program: $1" >&2
}

has() {
  command -v "$1" >/dev/null 2>&1
}

# The modules that the program is made of, each with a space before it. Others only test or measure.
modules() (
  cd "$root" || exit
  for module in core/*/src/main server/*/src/main libraries/client/src/main tools/*/src/main; do
    [ ! -d "$module" ] || printf ' %s' "${module%/src/main}"
  done
)

# find, over all that the program is made of.
find_sources() (
  cd "$root" || exit
  sources="pom.xml libraries/pom.xml bin/etcd bin/etcdctl bin/etcdutl bin/bolt bin/cluster"
  sources="$sources dist/pom.xml dist/pack dist/layout.sh dist/TrustStore.java dist/jvm.sh"
  sources="$sources dist/limits.sh dist/server.sh dist/native-libraries.sha256"
  for module in $(modules); do
    sources="$sources $module/pom.xml $module/src/main"
  done
  # shellcheck disable=SC2086
  find $sources "$@"
)

checksum_of_sources() {
  sum=cksum
  has cksum || sum=md5sum # some builds of BusyBox
  find_sources -type f | LC_ALL=C sort | (cd "$root" && xargs $sum) | $sum
}

# Whether the build at home was made from the present sources. The times of the files answer quickly. If a file is
# newer, or find lacks -cnewer, the content decides: a `git checkout` there and back changes only the times.
is_current() {
  [ -n "$(find_sources -cnewer "$home.sources" 2>&1)" ] || return 0
  now=$(date +%Y%m%d%H%M.%S)
  { read -r built_from <"$home.sources"; } 2>/dev/null && [ "$built_from" = "$(checksum_of_sources)" ] || return
  touch -t "$now" "$home.sources" 2>/dev/null
  return 0
}

# Sets home to the newest build, if it is current.
find_current_build() {
  home=$(cd "$target/kvorum" 2>/dev/null && pwd -P) && is_current
}

# Gives the file $1 the time $2, such as 2026-01-31T09:15:04.123Z. Some touch programs take only whole seconds.
set_time() {
  touch -d "$2" "$1" 2>/dev/null || TZ=UTC0 touch -t "$(echo "${2%.*}" | sed 's/:\(..\)$/.\1/; s/[-T:]//g')" "$1"
}

# Takes in the directory $1 as the newest build, made from the sources as they were at the time $2.
install_build() {
  new=$root/build/kvorum.${1##*.}
  mv "$1" "$new"
  set_time "$new.sources" "$2"
  built_from=$(checksum_of_sources)
  # what changed while it was building may be in it or not
  if [ -z "$(find_sources -cnewer "$new.sources" 2>/dev/null || find_sources -newer "$new.sources")" ]; then
    echo "$built_from" >"$new.sources"
    set_time "$new.sources" "$2"
  fi
  # Moved into a directory, a link replaces the link of the same name atomically.
  rm -rf "$target/link"
  mkdir "$target/link"
  ln -s "../../build/${new##*/}" "$target/link/kvorum"
  mv -f "$target/link/kvorum" "$target"
  rmdir "$target/link"
  has flock || return 0
  for old in "$root"/build/kvorum.*/ "$root"/build/new.*/; do
    old=${old%/}
    [ "$old" = "$new" ] || [ ! -e "$old" ] || flock -xn "$old" rm -rf "$old" "$old.sources" || true
  done
}

# Kills the process $1 and its descendants. Each is stopped first, so that it starts no more.
kill_tree() {
  kill -STOP "$1" 2>/dev/null || return 0
  for child in $(ps -A -o pid= -o ppid= | awk -v parent="$1" '$2 == parent { print $1 }'); do
    kill_tree "$child"
  done
  kill -KILL "$1"
}

# Ends the build with all that it started, then us, by the signal $1.
interrupted() {
  kill -KILL "-$builder" 2>/dev/null || kill_tree "$builder"
  wait "$builder" 2>/dev/null
  trap - "$1"
  kill -s "$1" $$
}

build() {
  if ! { mkdir -p "$root/build" && true >"$root/build/lock"; } 2>/dev/null; then
    say "this checkout has to be built, and only who may write to $root can do that"
    exit 1
  fi
  build_under_lock 8>"$root/build/lock" # the shell restores the caller's descriptor 8 afterwards
}

# Locks descriptor 8 until the last process that has it ends. With -n, it fails instead of waiting.
lock() {
  if has flock; then
    flock ${1:-} 8
  elif has perl; then # macOS has the system call, but not the program
    perl -MFcntl=:flock -e 'exit !flock STDOUT, LOCK_EX | (@ARGV ? LOCK_NB : 0)' -- ${1:-} >&8
  else
    say "there is neither flock nor perl to lock the build: start nothing else from this checkout until it has ended"
  fi
}

build_under_lock() {
  lock -n || { say "waiting for another start, which is building" && lock; }
  if [ -n "${KVORUM_REBUILD:-}" ] || ! find_current_build; then
    for signal in HUP INT TERM; do
      # shellcheck disable=SC2064
      trap "interrupted $signal" "$signal"
    done
    # in a session of its own, one signal ends the whole of it
    session=
    ! has setsid || session=setsid
    $session "$root/dist/build" "${0##*/}" $$ &
    builder=$!
    wait "$builder" || exit 1
    trap - HUP INT TERM
  fi
}

use_current_build() {
  if [ -n "${KVORUM_REBUILD:-}" ] || ! find_current_build; then
    build
    home=$(cd "$target/kvorum" && pwd -P) || exit 1
  fi
}

# The same for a tool, which may be called a thousand times: looks at no more than the modules $@ that it is made of.
use_current_build_of() {
  if [ -z "${KVORUM_REBUILD:-}" ] && home=$(cd "$target/kvorum" 2>/dev/null && pwd -P); then
    sources="pom.xml libraries/pom.xml dist/pack dist/layout.sh dist/jvm.sh dist/limits.sh"
    for module; do
      sources="$sources */$module/pom.xml */$module/src/main"
    done
    # shellcheck disable=SC2086
    [ -n "$(cd "$root" && find $sources -cnewer "$home.sources" 2>&1)" ] || return 0
  fi
  use_current_build
}

# The builds there are, the newest first.
builds() {
  (cd "$root/build" 2>/dev/null && ls -t) | sed -n 's/^\(kvorum\.[^.]*\)\.sources$/\1/p'
}

# For what must not wait for a build: the newest that is there will do.
use_any_build() {
  if [ -n "${KVORUM_REBUILD:-}" ]; then
    use_current_build
    return
  fi
  for build in ../dist/target/kvorum $(builds); do
    if home=$(cd "$root/build/$build" 2>/dev/null && pwd -P); then
      is_current || say "the sources have changed since this was built; with KVORUM_REBUILD=1 it is built again"
      return
    fi
  done
  use_current_build
}
