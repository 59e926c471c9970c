package dev.kvorum.bench;

/// The commands and options of `bench/run`.
final class Help {
  static final String TEXT =
      """
      usage: bench/run ROW[,ROW...]|steady|crowd|neighbours|cold|million|kubernetes|kubernetes-large [options]
             bench/run burst|cold-tls|pauses|restart|healing|backup|failover|replica|etcdctl [options]
             bench/run page --against PATH

      rows: put, txn, range, watch, lease-keepalive; all. The output ends with Kvorum's protection actions

        --clients N        N closed-loop clients, on up to 100 connections
        --conns N          connections (default: the row's usual shape)
        --inflight N       requests in flight per connection (default 1)
        --members N        of each cluster; clients connect to its leader (default 1)
        --seconds N        measured seconds per run (default 5)
        --warmup N         unmeasured seconds before (default 3)
        --rounds N         runs per server, in turns (default 3)
        --value-size N     bytes per value (default 256)
        --keys N           number of keys (default 10000)
        --with LIST        of tls, tokens: servers that are protected so (not with --members)

      burst: large puts at the same moment: their time, failures, WAL syncs and Kvorum's protection actions

        --puts N           in a burst (default 100)
        --value-size N     bytes per value (default 1000000); at most 128 MiB in a burst
        --conns LIST       numbers of connections (default: 1, and one for each put)
        --sync LIST        milliseconds added to each sync (default 0,100); above 0 needs python3 and Linux 5.19
        --members N        of each cluster; the client connects to its leader (default 1)
        --rounds N         new clusters per server and row, in turns (default 3)

      steady: puts at a fixed rate from etcd's Go client: cold, warm and over a rolling restart (needs Go)

        --members LIST     sizes of the clusters (default 1,3)
        --transport LIST   of plain,tls (default both)
        --rate LIST        puts per second (default 20,200,1000)
        --request LIST     what takes the place of each put, of put,txn,get,event,progress (default put)
        --cpus X           a CPU quota for each member, such as 0.25 (default none; needs root)
        --parts LIST       of idle,cold,warm,rolling (default all); cold is always measured
        --idle N           seconds without load (default 20)
        --warmup N         seconds of puts before the warm phase (default 25)
        --seconds N        of the warm phase (default 8)
        --pause N          seconds after each restarted member is healthy (default 4)
        --rounds N         runs per cluster, in turns (default 1)
        --value-size N     bytes per value (default 256)
        --keys N           number of keys (default 10000)

      crowd: Go clients that connect over TLS at once to a cold member under steady puts (needs Go)

        --clients N        clients that connect (default 100)
        --rounds N         runs per server, in turns (default 3)
        --members LIST, --rate LIST, --cpus X, --value-size N, --keys N    as for steady (default 1 member, rate 5000)

      cold-tls: the first 100 TLS handshakes and the first list of 50 MB after a restart (needs Go)

        --rounds N         runs per server, in turns (default 3)

      neighbours: a quiet client beside a noisy one; fails at a failed request, a lost lease or no progress (needs Go)

        --rows LIST        of none,puts,lists,sorts,value-sorts,txns,compares,watchers,history,leases,deletions,
                           connections,certificate,logins,large (default all)
        --members LIST     sizes of the clusters (default 1,3)
        --placement WORD   all: both clients use all members (default); followers: each uses its own follower;
                           leader: the noisy client uses the leader, and the quiet client a follower
        --alone            only the noisy client runs
        --seconds N        of each row (default 6)
        --warmup N         seconds of the quiet client before the first row; 0 skips all warm-up (default 3)
        --rounds N         runs per cluster and row, in turns (default 1)
        --keys N           number of keys (default 200000)
        --value-size N     bytes per value (default 256)
        --flag FLAG        for our members, as --NAME=VALUE; may be repeated
        --other-flag FLAG  the same for the other server

      cold: what a start costs, the first requests, and puts in the first seconds

        --seconds N        under load (default 8)
        --rounds N         starts on nothing and on data, per server, in turns (default 5)
        --value-size N     bytes per value (default 256)
        --keys N           number of keys (default 10000)

      million: load, restart, memory, ranges of many keys, and puts while the server has work to do

        --keys N           number of keys (default 1000000)
        --value-size N     bytes per value (default 256)
        --rate N           puts per second beside the work (default 2000)
        --seconds N        of each stretch of fixed length (default 10)
        --idle N           seconds left alone before memory is read again (default 60)
        --rounds N         runs per server, in turns (default 3)
        --parts LIST       of start,reads,during (default all; start,reads above 2000000 keys)

      kubernetes: three members with TLS under the traffic of three API servers; fails at any failed request

        --nodes N          of the Kubernetes cluster (default 1000)
        --warmup N         unmeasured seconds (default 30)
        --seconds N        measured seconds (default 20)
        --rounds N         runs per cluster, in turns (default 1)

      kubernetes-large: maintenance and kills under that traffic; fails at any loss, failed request or election

        --megabytes N      of the database, with one pod for each 3.2 kB (default 32000)
        --members N        from 3 on, one follower is away during the maintenance (default 1)
        --nodes N          whose traffic runs (default 3500, which is about 1,000 writes per second)
        --seconds N        of traffic before the compaction (default 300)
        --memory N         megabytes for each member (default 4096)

      replica: the leader's CPU time under puts, with and without watchers on a read replica

        --watchers N       each on a key of its own (default 10000)
        --rate N           puts per second, to those keys (default 1000)
        --seconds N        of each measurement (default 10)
        --rounds N         pairs of measurements, after one for the warm-up (default 3)

      failover: the time without service after the leader of three members is killed

        --rounds N         runs per cluster, in turns (default 5)

      etcdctl: the time of one put with the etcdctl beside each server

        --rounds N         runs per server, in turns (default 3)

      page: runs the benchmarks of docs/PERFORMANCE.md, and writes its tables and charts (needs Go, gnuplot and root)

      healing: the time until a wiped member votes again, and the CPU cost of checksums and scrub (Kvorum only)

        --parts LIST       of rejoin,cost (default both)
        --megabytes N      size of the database (default 100)
        --rate N           steady puts per second (default 1000)
        --rounds N         wiped members, and pairs of new clusters for the cost (default 3)
        --turns N          of each cluster in a round, for each load (default 8)
        --members N        of the clusters for the cost (default 1)

      backup: the writes lost with all members, the cost of a put, and a large restore (Kvorum only)

        --parts LIST       of loss,cost,restore (default all)
        --values LIST      of json,random (default both); loss and restore use the first
        --value-size N     bytes per value in the log (default 256)
        --encrypt          with a key file
        --rate N           steady puts per second (default 1000)
        --kills N          loss: killed clusters (default 5)
        --rounds N         cost: pairs of new clusters (default 1)
        --warmup-turns N   cost: unmeasured turns of each cluster, steady and saturated (default 2)
        --turns N          cost: of each cluster in a round, for each load (default 4)
        --seconds N        cost: of puts in a turn (default 3)
        --megabytes N      restore: size of the snapshot's database (default 1000)
        --entries N        restore: log entries after the snapshot (default 1000000)
        --keep DIR         restore: keeps the backup there, and reuses it

      pauses: a cluster with many keys under puts and compactions; fails at an election or a long GC pause

        --keys N           number of keys (default 10000000)
        --value-size N     bytes per value (default 256)
        --leases N         leases, each with one key (default: a hundredth of the keys)
        --members N        of the cluster (default 3)
        --rate N           puts per second (default 2000)
        --seconds N        of puts and compactions (default 600)
        --rounds N         runs per cluster, in turns (default 1)

      restart: one member with many keys starts after a clean stop and after a kill

        --idle N           seconds between the load and the first stop (default 150)
        --keys N, --value-size N, --leases N, --rounds N    as for pauses

      all of them:

        --against PATH     another etcd binary to compare with
        --ours PATH        our etcd (default bin/etcd)
        --only SIDE        measure only `ours` or only `other`
        --data-dir DIR     where the servers' data goes, not a tmpfs (default bench/target/data)
        --rtt N            milliseconds of a round trip between members, through relays in this process
        --client-rtt N     the same between clients and members
        --memory N         MiB for each member, as KVORUM_MEMORY and GOMEMLIMIT (unless it is listed above)
      """;

  private Help() {}
}
