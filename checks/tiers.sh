# The steps that .ci/run and bin/long-tests are made of. Sourced by bash at the top of the repository.

# Starts the run of the tier $1. Its reports are collected in build/tests/$1.
begin() {
  reports=$PWD/build/tests/$1
  rm -rf "$reports"
  mkdir -p "$reports"
  JAVA_HOME=$(bin/find-jdk) || exit # on JDK 25, Maven compiles in its own JVM
  export JAVA_HOME
}

# Runs the command after $1 as the step named $1, and collects its JUnit reports: those in $step_reports, or else the
# new ones of Maven. A step without reports counts as one test. So does a step that fails although none of its tests
# did, such as a build that does not compile.
step() {
  local name=$1 started=$SECONDS status=0 failure=
  local step_reports=$reports/$name
  shift
  echo "==== $name"
  mkdir -p "$step_reports"
  touch "$step_reports/started"
  "$@" || status=$?
  compgen -G "$step_reports/TEST-*.xml" >/dev/null ||
    find . -maxdepth 5 -path './*/target/*-reports/TEST-*.xml' -newer "$step_reports/started" \
      -exec cp -t "$step_reports" {} +
  if ((status != 0)) && ! grep -qsE '<(failure|error)[ >]' "$step_reports"/TEST-*.xml; then
    failure="<failure message='exit status $status'/>"
  fi
  if [[ -n $failure ]] || ! compgen -G "$step_reports/TEST-*.xml" >/dev/null; then
    echo "<testcase classname='step' name='$name' time='$((SECONDS - started))'>$failure</testcase>" \
      >"$step_reports/TEST-step.xml"
  fi
  echo "$name: $((SECONDS - started)) s" >>"$reports/times"
  return "$status"
}

# The Java tests of the module interop, against the archive and the jars that are already built. $@ goes to Maven.
interop_java_tests() {
  mvn -B -ntp -pl interop -am verify -DskipUnitTests -Dexec.skip -Dkvorum.archive=no -Denforcer.skip \
    -DforkCount=1 -Dmaven.compiler.useIncrementalCompilation=false "$@"
}

# The tests of examples/ on Java $1, against the installed artifacts.
example_tests() {
  examples/run "$1" || return
  # Some tests do not apply to Java 17, and examples/run has checked their number. They are not counted.
  perl -0pi -e 's{<testcase [^>]*[^/]>\s*<skipped.*?</testcase>}{}gs' examples/target/surefire-reports/TEST-*.xml
}

# The Go tests, with the arguments $@ of `go test`.
go_tests() {
  local tools
  tools=$(interop/build-etcd) || return
  KVORUM_TOOLS=$tools go -C interop/go tool gotestsum --format testname --hide-summary skipped,output \
    --junitfile "$step_reports/TEST-go.xml" --junitfile-testcase-classname short -- -count=1 -timeout=3h "$@"
}

go_checks() {
  local unformatted
  unformatted=$(gofmt -l interop/go) || return
  if [[ -n $unformatted ]]; then
    echo "not formatted by gofmt: $unformatted"
    return 1
  fi
  go -C interop/go vet ./...
}

# Prints the times and the report, and exits. A skipped test fails the run, unless it needs KVORUM_REFERENCE.
finish() {
  echo "==== report; every test and its time is in ${reports#"$PWD"/}/tests.tsv"
  cat "$reports/times"
  echo "total: $SECONDS s"
  # compiled here, because the step that failed may be the build
  "$JAVA_HOME/bin/javac" -d "$reports/.classes" tests/testing/src/main/java/dev/kvorum/testing/Report.java || exit
  exec "$JAVA_HOME/bin/java" -cp "$reports/.classes" dev.kvorum.testing.Report 0 "$reports" "$reports/tests.tsv"
}
