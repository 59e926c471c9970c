# The options of the server's JVM. Sourced after jvm.sh, by bin/etcd and by the training of its cache (dist/pack).
# ADR 8 explains the memory and the collector, and ADR 14 the compilers.

# One pool of network buffers, with chunks of 1 MiB. The gRPC clients of the training use it too. A thread keeps
# few free buffers for itself, and none of the large ones in which the JDK copies from the heap to a file.
buffers="-Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7 -Dio.grpc.netty.useCustomAllocator=false
  -Dio.netty.allocator.smallCacheSize=4 -Dio.netty.allocator.normalCacheSize=2 -Djdk.nio.maxCachedBufferSize=262144"

# With less inlining, C2 needs less than half the time. The compilers free their memory in pieces that the C library
# keeps unless it is told to trim.
compiler="-XX:FreqInlineSize=100 -XX:InlineSmallCode=800 -XX:MaxInlineLevel=8 -XX:TrimNativeHeapInterval=10000"

# The start-up cache is tied to these options. Experimental options are unlocked for the user's own, too.
server_options="$jvm_options -XX:+UnlockExperimentalVMOptions -XX:+UseCompactObjectHeaders $compiler
  -Dslf4j.provider=dev.kvorum.daemon.log.LogProvider -Dslf4j.internal.verbosity=ERROR
  -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled $buffers"

# C1 compiles a method that was frequent in the training at its eighth call, and any other after the JVM's 200 calls.
# An event loop is called only once, so its turns count.
thresholds="-XX:Tier0InvokeNotifyFreqLog=3 -XX:Tier0ProfileDelayFactor=1 -XX:Tier3BackEdgeThreshold=1000"

# Without C2, those other methods need 1,000 calls. A method that is not called for 10 ms leaves the compiler's queue
# until its next eighth call, so that a cold member compiles its requests first.
c1_alone="-XX:TieredStopAtLevel=1 -XX:Tier3InvocationThreshold=1000 -XX:TieredCompileTaskTimeout=10"

# With less memory, a member is small.
small_kib=393216

# Of the archives with a runtime, only those for Linux have the server's library.
for library in "$home"/lib/libnetty_tcnative*; do
  [ -e "$library" ] || native_tls=
done

# Sets memory_kib and processors: to what the user has given, or else to what the machine allows.
find_resources() {
  if [ -n "${KVORUM_MEMORY:-}" ]; then
    parse_memory
  else
    find_memory
  fi
  fit_into_resource_limits 128
  case $users_options in
    *-XX:ActiveProcessorCount=[1-9]*)
      processors=${users_options##*-XX:ActiveProcessorCount=}
      processors=${processors%%[!0-9]*}
      ;;
    *) find_processors ;;
  esac
}

# Sets memory_kib to KVORUM_MEMORY. 512MB and Kubernetes' 512Mi are 512m, too.
parse_memory() {
  amount=${KVORUM_MEMORY%[bB]}
  amount=${amount%i}
  number=${amount%[kKmMgG]}
  number=${number#"${number%%[!0]*}"} # with a leading zero, the shell would read an octal number
  is_number "$number" || fail "KVORUM_MEMORY takes an amount such as 512m, 2g or 536870912, not $KVORUM_MEMORY"
  case $amount in
    *[kK]) memory_kib=$number ;;
    *[mM]) memory_kib=$((number * 1024)) ;;
    *[gG]) memory_kib=$((number * 1048576)) ;;
    *) memory_kib=$((number / 1024)) ;;
  esac
  [ "$memory_kib" -ge 131072 ] || fail "KVORUM_MEMORY is less than the 128m it takes: $KVORUM_MEMORY"
}

# Sets heap_options and collector. The heap gets half of memory_kib, or less in a small member, and network buffers an
# eighth. The rest is for code, classes, the compilers and the pages of the database.
divide_memory() {
  heap_options=-XX:MaxRAMPercentage=50 collector=
  [ -n "$memory_kib" ] || return 0
  heap_kib=$((memory_kib < small_kib ? memory_kib * 2 / 5 : memory_kib / 2))
  # From 32 GB on, references are twice as long. Such a heap holds no more than this one until it has about 45 GB, takes
  # no start-up cache, and has longer collections. A billion keys fit into this one.
  [ "$heap_kib" -le 32505856 ] || heap_kib=32505856
  code_kib=$((memory_kib / 8))
  [ "$code_kib" -le 98304 ] || code_kib=98304
  heap_options="-Xmx${heap_kib}k -XX:MaxDirectMemorySize=$((heap_kib / 4))k -XX:ReservedCodeCacheSize=${code_kib}k
    -Dkvorum.memory.limit=$((memory_kib * 1024))"
  limit_threads
  [ -n "$users_collector" ] || choose_collector
  # The JVM refuses a minimum above the initial size that was chosen here.
  for option in $users_options; do
    case $option in
      -XX:MinHeapSize=*) heap_options="$heap_options -XX:InitialHeapSize=${option#*=}" ;;
    esac
  done
}

# Limits the threads of the collector and the compilers on a machine that has too many processors for heap_kib. The
# class Processors limits all other threads by the same rule.
limit_threads() {
  usable=$((heap_kib / 65536))
  [ "$usable" -ge 2 ] || usable=2
  [ "$processors" -le "$usable" ] ||
    heap_options="$heap_options -XX:ParallelGCThreads=$usable -XX:CICompilerCount=$((2 + usable / 4))"
}

choose_collector() {
  young_kib=$((heap_kib / 4))
  [ "$young_kib" -le 49152 ] || young_kib=49152
  if [ "$memory_kib" -lt "$small_kib" ]; then
    # Too few regions for G1, and little enough data for a full collection.
    collector="-XX:+UseSerialGC -Xmn${young_kib}k -XX:SurvivorRatio=4 -Xms$((young_kib * 5 / 4))k
      -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=30"
    return
  fi
  # The heap grows a region at a time while collections are frequent, and the young generation with it.
  # HeapTrimmer starts the concurrent cycles that shrink it again. One refinement thread shortens mixed collections.
  collector="-XX:+UseG1GC -XX:MaxGCPauseMillis=40 -XX:G1MixedGCCountTarget=64 -XX:G1HeapRegionSize=4m
    -XX:NewSize=12m -XX:MaxNewSize=${young_kib}k -XX:TargetSurvivorRatio=90 -XX:G1ConcRefinementThreads=1
    -XX:InitialHeapSize=28m -XX:MinHeapSize=24m -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=50
    -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70 -XX:G1PeriodicGCInterval=300000
    -XX:G1ExpandByPercentOfAvailable=0 -XX:GCTimeRatio=3
    -XX:+ExplicitGCInvokesConcurrent -Dkvorum.heap.trim=true"
  # Small entries of the Raft log live for five collections, and would otherwise fill the old generation. With one
  # processor, copying the same survivors again would use up the CPU quota of a period.
  copies=6
  [ "$processors" -ne 1 ] || copies=0
  collector="$collector -XX:MaxTenuringThreshold=$copies"
}

# Sets compiler_options by KVORUM_COMPILER. The default is C1 alone, except for the JDK's TLS, which needs C2.
choose_compilers() {
  choice=c1
  [ -n "$native_tls" ] || choice=c2
  case ${KVORUM_COMPILER:-$choice} in
    c1) compiler_options="$thresholds $c1_alone" ;;
    c2) compiler_options=$thresholds ;;
    *) fail "KVORUM_COMPILER takes c1 or c2, not $KVORUM_COMPILER" ;;
  esac
  # `etcdctl doctor` recommends C2 to a busy member, unless the user has chosen or the member is too small for it.
  case $users_options in
    *-XX:TieredStopAtLevel=* | *-XX:-TieredCompilation*) return 0 ;;
  esac
  if [ -z "${KVORUM_COMPILER:-}" ] && [ "$choice" = c1 ] && [ "$processors" -ne 1 ] &&
    [ "${memory_kib:-$small_kib}" -ge "$small_kib" ]; then
    compiler_options="$compiler_options -Dkvorum.may.add.c2=true"
  fi
}
