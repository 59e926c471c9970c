# The steps that all Linux archives share. Sourced by dist/pack and dist/release. Each takes the top of an archive.

# Makes runtime/$2, by which init scripts recognize a server of the launcher $3: see find_programs in jvm.sh.
add_init_names() {
  mkdir -p "$1/runtime/$2/path"
  cp "$1/runtime/bin/java" "$1/runtime/$2/etcd (deleted)"
  ln -s "$3" "$1/runtime/$2/etcd"
  ln -s "../etcd (deleted)" "$1/runtime/$2/path/etcd"
}

# Copies `java` under the name of each program: see exec_java in jvm.sh.
add_program_names() {
  mkdir "$1/runtime/libexec"
  for program in etcd etcdctl etcdutl bolt; do
    cp "$1/runtime/bin/java" "$1/runtime/libexec/$program"
  done
  add_init_names "$1" init ../../bin/etcd
}

# Prints the directory as a .tar.gz. With GNU tar, equal files give equal bytes.
compress() {
  case $(tar --version 2>&1) in
    *GNU*) set -- "$1" '--sort=name --owner=0 --group=0 --numeric-owner' ;;
  esac
  # shellcheck disable=SC2086
  tar ${2:-} -C "${1%/*}" -cf - "${1##*/}" | gzip -n
}
