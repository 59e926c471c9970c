package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Table;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.GoDuration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// `endpoint`: queries each member separately.
final class EndpointCommands {
  private EndpointCommands() {}

  /// What one member answered.
  private record Answer(String endpoint, Message message) {}

  /// @param took the time to read a key; empty when the login failed
  /// @param error empty when the endpoint is healthy
  private record Health(String endpoint, boolean isHealthy, String took, String error) {}

  /// The members that a command is about: those of `--endpoints`, or with `--cluster` all there are.
  static List<String> chosen(Invocation call, Session cluster) throws ToolException, IOException, InterruptedException {
    if (!call.truth("cluster")) {
      return cluster.endpoints();
    }
    List<String> all = new ArrayList<>();
    try {
      for (Message member : cluster.ask("Cluster/MemberList", MemberCommands.listRequest(true))
          .messages(Pb.MemberListResponse.MEMBERS)) {
        all.addAll(member.texts(Pb.Member.CLIENT_URLS));
      }
    } catch (ToolException e) {
      throw new ToolException(
          e.status(), "failed to fetch endpoints from etcd cluster member list: " + e.text());
    }
    return all;
  }

  static void health(Invocation call) throws ToolException, IOException, InterruptedException {
    try (Session cluster = Session.open(call)) {
      List<Health> all = new ArrayList<>();
      List<String> endpoints = chosen(call, cluster);
      if (endpoints.size() == 1) {
        all.add(healthOf(cluster, endpoints.getFirst()));
      } else {
        askAtOnce(cluster, endpoints, all);
      }
      show(cluster.display(), call.err(), all);
      for (Health health : all) {
        if (!health.error().isEmpty()) {
          throw new ToolException(ExitStatus.ERROR, "unhealthy cluster");
        }
      }
    }
  }

  private static void askAtOnce(Session cluster, List<String> endpoints, List<Health> to)
      throws IOException, InterruptedException {
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Health>> asked = new ArrayList<>();
      for (String endpoint : endpoints) {
        asked.add(each.submit(() -> healthOf(cluster, endpoint)));
      }
      for (Future<Health> health : asked) {
        to.add(health.get());
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  /// A member is healthy that can read a key after asking the others, and has no alarm.
  private static Health healthOf(Session cluster, String endpoint) throws IOException, InterruptedException {
    try (Session member = cluster.to(endpoint)) {
      long startNanos = System.nanoTime();
      String error = "";
      try {
        ProtoWriter request = new ProtoWriter(8);
        request.text(Pb.RangeRequest.KEY, "health");
        member.ask("KV/Range", request);
      } catch (ToolException e) {
        if (e.status() == ExitStatus.BAD_CONNECTION) {
          return new Health(endpoint, false, "", e.text());
        }
        // "permission denied" also proves that the cluster works
        error = e.text().equals(EtcdError.PERMISSION_DENIED.message()) ? "" : e.text();
      }
      String took = GoDuration.format(System.nanoTime() - startNanos);
      if (error.isEmpty()) {
        error = alarmsOf(member);
      }
      return new Health(endpoint, error.isEmpty(), took, error);
    }
  }

  private static String alarmsOf(Session member) throws IOException, InterruptedException {
    StringBuilder alarms = new StringBuilder();
    try {
      for (Message alarm : member.ask("Maintenance/Alarm", new ProtoWriter(0)).messages(Pb.AlarmResponse.ALARMS)) {
        alarms.append(AlarmCommands.name(alarm.number(Pb.AlarmMember.ALARM))).append(' ');
      }
    } catch (ToolException e) {
      member.log(e);
      return "Unable to fetch the alarm list";
    }
    return alarms.isEmpty() ? "" : "Active Alarm(s): " + alarms;
  }

  private static void show(Display display, Output err, List<Health> all) throws ToolException {
    Output out = display.out();
    switch (display.format()) {
      case SIMPLE -> {
        for (Health health : all) {
          if (health.error().isEmpty()) {
            out.line(health.endpoint() + " is healthy: successfully committed proposal: took = " + health.took());
          } else {
            err.line(health.endpoint() + " is unhealthy: failed to commit proposal: " + health.error());
          }
        }
      }
      case TABLE -> {
        Table table = new Table("endpoint", "health", "took", "error");
        for (Health health : all) {
          table.row(health.endpoint(), Boolean.toString(health.isHealthy()), health.took(), health.error());
        }
        out.text(table.text());
      }
      case FIELDS -> {
        for (Health health : all) {
          Fields fields = display.fields();
          fields.quoted("Endpoint", health.endpoint());
          fields.bare("Health", Boolean.toString(health.isHealthy()));
          fields.bare("Took", health.took());
          fields.bare("Error", health.error());
          out.line("");
        }
      }
      case JSON -> {
        Json json = display.json().begin('[');
        for (Health health : all) {
          json.begin('{').text("endpoint", health.endpoint());
          json.truth("health", health.isHealthy()).text("took", health.took());
          if (!health.error().isEmpty()) {
            json.text("error", health.error());
          }
          json.end('}');
        }
        json.end(']').line();
      }
      case PROTOBUF -> throw display.unsupported();
    }
  }

  static void status(Invocation call) throws ToolException, IOException, InterruptedException {
    try (Session cluster = Session.open(call)) {
      List<Answer> answers = new ArrayList<>();
      String failure = askEach(call, cluster, "Maintenance/Status", 0, "status", answers);
      Display display = cluster.display();
      switch (display.format()) {
        case SIMPLE -> {
          for (Answer answer : answers) {
            display.out().line(String.join(", ", statusRow(answer)));
          }
        }
        case TABLE -> display.out().text(statusTable(answers));
        case FIELDS -> {
          for (Answer answer : answers) {
            statusFields(display, answer);
          }
        }
        case JSON -> showJson(display.json(), answers, "Status", Shape.STATUS);
        case PROTOBUF -> throw display.unsupported();
      }
      if (!failure.isEmpty()) {
        throw new ToolException(ExitStatus.ERROR, "");
      }
    }
  }

  /// Asks the members one by one, and reports failures on stderr.
  ///
  /// @param number the request's only field, unless it is 0
  /// @param what is asked for
  /// @return the last error; empty when all members responded
  private static String askEach(
      Invocation call, Session cluster, String method, long number, String what, List<Answer> to)
      throws ToolException, IOException, InterruptedException {
    String failure = "";
    for (String endpoint : chosen(call, cluster)) {
      ProtoWriter request = new ProtoWriter(16);
      request.number(Pb.HashKVRequest.REVISION, number);
      try (Session member = cluster.to(endpoint)) {
        to.add(new Answer(endpoint, member.ask(method, request)));
      } catch (ToolException e) {
        if (e.status() == ExitStatus.BAD_CONNECTION) {
          throw e;
        }
        failure = e.text();
        call.err().line("Failed to get the " + what + " of endpoint " + endpoint + " (" + failure + ")");
      }
    }
    return failure;
  }

  private static void showJson(Json json, List<Answer> answers, String name, Shape shape) throws IOException {
    if (answers.isEmpty()) {
      json.bare("null").line();
      return;
    }
    json.begin('[');
    for (Answer answer : answers) {
      json.begin('{').text("Endpoint", answer.endpoint()).name(name).message(shape, answer.message()).end('}');
    }
    json.end(']').line();
  }

  private static String statusTable(List<Answer> answers) throws IOException {
    Table table =
        new Table(
            "endpoint", "ID", "version", "storage version", "db size", "in use", "percentage not in use", "quota",
            "is leader", "is learner", "raft term", "raft index", "raft applied index", "errors",
            "downgrade target version", "downgrade enabled");
    for (Answer answer : answers) {
      table.row(statusRow(answer));
    }
    return table.text();
  }

  private static String[] statusRow(Answer answer) throws IOException {
    Message status = answer.message();
    long member = status.header().number(Pb.ResponseHeader.MEMBER_ID);
    long size = status.number(Pb.StatusResponse.DB_SIZE);
    long inUse = status.number(Pb.StatusResponse.DB_SIZE_IN_USE);
    Message downgrade = status.message(Pb.StatusResponse.DOWNGRADE_INFO);
    return new String[] {
      answer.endpoint(),
      Long.toHexString(member),
      status.text(Pb.StatusResponse.VERSION),
      status.text(Pb.StatusResponse.STORAGE_VERSION),
      ByteSize.text(size),
      ByteSize.text(inUse),
      (size == 0 ? 0 : 100 - inUse * 100 / size) + "%",
      ByteSize.text(status.number(Pb.StatusResponse.DB_SIZE_QUOTA)),
      Boolean.toString(status.number(Pb.StatusResponse.LEADER) == member),
      Boolean.toString(status.truth(Pb.StatusResponse.IS_LEARNER)),
      Long.toUnsignedString(status.number(Pb.StatusResponse.RAFT_TERM)),
      Long.toUnsignedString(status.number(Pb.StatusResponse.RAFT_INDEX)),
      Long.toUnsignedString(status.number(Pb.StatusResponse.RAFT_APPLIED_INDEX)),
      String.join(", ", status.texts(Pb.StatusResponse.ERRORS)),
      downgrade.text(Pb.DowngradeInfo.TARGET_VERSION),
      Boolean.toString(downgrade.truth(Pb.DowngradeInfo.ENABLED))
    };
  }

  private static void statusFields(Display display, Answer answer) throws IOException {
    Message status = answer.message();
    Fields fields = display.fields();
    fields.header(status);
    fields.quoted("Version", status.text(Pb.StatusResponse.VERSION));
    fields.quoted("StorageVersion", status.text(Pb.StatusResponse.STORAGE_VERSION));
    fields.number("DBSize", status.number(Pb.StatusResponse.DB_SIZE));
    fields.number("DBSizeInUse", status.number(Pb.StatusResponse.DB_SIZE_IN_USE));
    fields.number("DBSizeQuota", status.number(Pb.StatusResponse.DB_SIZE_QUOTA));
    fields.unsigned("Leader", status.number(Pb.StatusResponse.LEADER));
    fields.bare("IsLearner", Boolean.toString(status.truth(Pb.StatusResponse.IS_LEARNER)));
    fields.unsigned("RaftIndex", status.number(Pb.StatusResponse.RAFT_INDEX));
    fields.unsigned("RaftAppliedIndex", status.number(Pb.StatusResponse.RAFT_APPLIED_INDEX));
    fields.bare("Errors", "[" + String.join(" ", status.texts(Pb.StatusResponse.ERRORS)) + "]");
    fields.quoted("Endpoint", answer.endpoint());
    fields.quoted("DowngradeTargetVersion",
        status.message(Pb.StatusResponse.DOWNGRADE_INFO).text(Pb.DowngradeInfo.TARGET_VERSION));
    fields.bare("DowngradeEnabled",
        Boolean.toString(status.message(Pb.StatusResponse.DOWNGRADE_INFO).truth(Pb.DowngradeInfo.ENABLED)));
    display.out().line("");
  }

  static void hashKv(Invocation call) throws ToolException, IOException, InterruptedException {
    try (Session cluster = Session.open(call)) {
      List<Answer> answers = new ArrayList<>();
      String failure = askEach(call, cluster, "Maintenance/HashKV", call.number("rev"), "hash", answers);
      Display display = cluster.display();
      switch (display.format()) {
        case SIMPLE -> {
          for (Answer answer : answers) {
            display.out().line(String.join(", ", hashRow(answer)));
          }
        }
        case TABLE -> {
          Table table = new Table("endpoint", "hash", "hash_revision");
          for (Answer answer : answers) {
            table.row(hashRow(answer));
          }
          display.out().text(table.text());
        }
        case FIELDS -> {
          for (Answer answer : answers) {
            Fields fields = display.fields();
            fields.header(answer.message());
            fields.quoted("Endpoint", answer.endpoint());
            fields.unsigned("Hash", answer.message().number(Pb.HashKVResponse.HASH));
            fields.number("HashRevision", answer.message().number(Pb.HashKVResponse.HASH_REVISION));
            display.out().line("");
          }
        }
        case JSON -> showJson(display.json(), answers, "HashKV", Shape.HASH_KV);
        case PROTOBUF -> throw display.unsupported();
      }
      if (!failure.isEmpty()) {
        throw new ToolException(ExitStatus.ERROR, failure);
      }
    }
  }

  private static String[] hashRow(Answer answer) throws IOException {
    Message hash = answer.message();
    return new String[] {
      answer.endpoint(), Long.toUnsignedString(hash.number(Pb.HashKVResponse.HASH)),
      Long.toString(hash.number(Pb.HashKVResponse.HASH_REVISION))
    };
  }
}
