package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// One kind of harm done to a cluster in use, and what must hold nevertheless.
interface Trial {
  /// What a trial is given.
  ///
  /// @param directory empty, for whatever it keeps
  /// @param random drawn from `seed`
  /// @param members how many the cluster has to begin with, where that is free
  /// @param times how often the harm is done
  /// @param program the server on trial
  /// @param etcd the one it takes turns with, in trials of mixed clusters; null when there is none
  /// @param tools a directory with etcdctl and etcdutl; null when there is none
  record Stage(
      Path directory,
      long seed,
      SplittableRandom random,
      int members,
      int times,
      Conditions conditions,
      Program program,
      @Nullable Program etcd,
      @Nullable Path tools) {
    /// The server on trial, once for each member.
    List<Program> programs() {
      return Collections.nCopies(members, program);
    }

    void requireThreeMembers() {
      if (members < 3) {
        throw new IllegalArgumentException("this trial takes at least three members");
      }
    }

    /// A cluster without members.
    Cluster cluster(List<String> flags, IntFunction<Host> hosts) {
      return new Cluster(directory, conditions, flags, hosts);
    }

    /// A cluster that serves.
    Cluster start(List<Program> programs, String... flags) {
      return Cluster.start(directory, conditions, programs, flags);
    }

    /// The other kind of member.
    Program other() {
      if (etcd == null) {
        throw new IllegalArgumentException("this trial takes an etcd, too: --etcd PATH");
      }
      return etcd;
    }

    Path tool(String name) {
      if (tools == null) {
        throw new IllegalArgumentException("this trial takes etcd's tools: --tools DIRECTORY");
      }
      return tools.resolve(name);
    }
  }

  /// @return what was seen, in one line
  /// @throws dev.kvorum.sim.Finding.Found when a promise was broken
  /// @throws dev.kvorum.rig.RigException when a member has ended, or the members differ
  /// @throws dev.kvorum.testing.Await.Timeout when a member has not reacted in time
  String run(Stage stage) throws IOException, InterruptedException;
}
