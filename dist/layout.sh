# The steps that all Linux archives share. Sourced by dist/pack and dist/release. Each takes the top of an archive.

# The SHA-256 of cacert.pem in certifi 2025.10.5, which has Mozilla's root certificates. dist/pom.xml fetches the file.
roots_sha256=2089fc5a25836401faee99f722460b01b393999746a0fb817943666d6ecc0458

# Replaces the runtime's trust store, which is the build machine's in most Linux packages of the JDK, with the roots in
# the PEM file $2. The caller sets `root` and `jdk`.
add_roots() {
  rm -f "$1/runtime/lib/security/cacerts"
  "$jdk/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$root/dist/TrustStore.java" "$2" "$roots_sha256" \
    "$1/runtime/lib/security/cacerts"
  cp "$2" "$1/runtime/lib/security/roots.pem"
}

# Copies the JDK $2 as the runtime. Of the files in which an administrator puts proxies, passwords and authorities, it
# takes only the security properties, without which Java does not run.
copy_runtime() {
  mkdir -p "$1/runtime/conf/security" "$1/runtime/conf/management"
  cp -RL "$2/bin" "$2/legal" "$2/lib" "$2/release" "$1/runtime"
  rm -rf "$1/runtime/lib/src.zip" "$1/runtime/lib/ct.sym" "$1/runtime/lib/security"
  mkdir "$1/runtime/lib/security"
  cp -L "$2/lib/security/blocked.certs" "$2/lib/security/public_suffix_list.dat" "$1/runtime/lib/security"
  cp -RL "$2/conf/security/java.security" "$2/conf/security/policy" "$1/runtime/conf/security"
  : >"$1/runtime/conf/management/management.properties" # the JMX agent requires the file
}

# Makes runtime/$2, by which init scripts recognize a server of the launcher $3: see find_own_java in jvm.sh.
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
    *bsdtar*) set -- "$1" '--uid 0 --gid 0 --numeric-owner --no-xattrs' ;;
  esac
  # shellcheck disable=SC2086
  tar ${2:-} -C "${1%/*}" -cf - "${1##*/}" | gzip -n
}

# Unpacks the native libraries for TLS into the installation $1, from the jars in the directory $2. $3 is the processor,
# as `uname -m` names it. The caller sets `root` and `jdk`.
add_native_libraries() {
  case $3 in
    x86_64) suffix=x86_64.so ;;
    aarch64) suffix=aarch_64.so ;;
    *) return 0 ;;
  esac
  (cd "$2" && sha256sum -c "$root/dist/native-libraries.sha256" >/dev/null) || {
    echo "[ERROR] a jar in $2 is not the one that dist/native-libraries.sha256 names" >&2
    exit 1
  }
  mkdir "$1/native"
  while read -r _ library_jar; do
    (cd "$1/native" && "$jdk/bin/jar" -xf "$2/$library_jar" META-INF/native/)
  done <"$root/dist/native-libraries.sha256"
  cp "$1"/native/META-INF/native/*"$suffix" "$1/lib"
  rm -rf "$1/native"
}
