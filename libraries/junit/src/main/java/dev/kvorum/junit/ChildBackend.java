package dev.kvorum.junit;

import dev.kvorum.junit.ChildMessage.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Members that are embedded in the child JVM.
///
/// @param number identifies the cluster in the child
record ChildBackend(ChildJvm child, String number, List<String> memberNames) implements Backend {
  static Backend start(ChildJvm child, ClusterSpec spec) {
    String number = Long.toString(child.newId());
    List<String> values = new ArrayList<>(List.of(number, Integer.toString(spec.members())));
    spec.flags().forEach(flag -> values.add(flag.toString()));
    CompletableFuture<ChildMessage> reply = child.send(Kind.START, values);
    try {
      return new ChildBackend(child, number, child.await(reply));
    } catch (RuntimeException e) {
      // After an interrupt or a timeout, the start goes on in the child.
      reply.thenRunAsync(() -> child.send(Kind.CLOSE, List.of(number)));
      throw e;
    }
  }

  private String ask(Kind kind, String... arguments) {
    List<String> values = new ArrayList<>(List.of(number));
    values.addAll(List.of(arguments));
    return child.await(child.send(kind, values)).get(0);
  }

  @Override
  public long id(String member) {
    return Long.parseLong(ask(Kind.ID, member));
  }

  @Override
  public URI endpoint(String member) {
    return URI.create(ask(Kind.ENDPOINT, member));
  }

  @Override
  public boolean isRunning(String member) {
    return Boolean.parseBoolean(ask(Kind.IS_RUNNING, member));
  }

  @Override
  public boolean isLeader(String member) {
    return Boolean.parseBoolean(ask(Kind.IS_LEADER, member));
  }

  @Override
  public void apply(String member, MemberAction action) {
    ask(Kind.APPLY, member, action.name());
  }

  @Override
  public void slowDisk(String member, Duration perSync) {
    ask(Kind.SLOW_DISK, member, perSync.toString());
  }

  @Override
  public String awaitLeader() {
    return ask(Kind.AWAIT_LEADER);
  }

  @Override
  public long compact() {
    return Long.parseLong(ask(Kind.COMPACT));
  }

  @Override
  public void close() {
    ask(Kind.CLOSE);
  }
}
