package dev.kvorum.ctl;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Table;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// `member`: who belongs to the cluster.
final class MemberCommands {
  private static final int ID_WIDTH = 16;

  private MemberCommands() {}

  static void add(Invocation call) throws ToolException, IOException, InterruptedException {
    List<String> words = call.words();
    if (words.isEmpty()) {
      throw new ArgumentsException("member name not provided");
    }
    if (words.size() > 1) {
      throw new ArgumentsException("too many arguments" + guessedUrls(words));
    }
    ProtoWriter request = new ProtoWriter(64);
    String urls = peerUrls(call, 1, request);
    request.flag(2, call.truth("learner"));
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.ask("Cluster/MemberAdd", request);
      Message member = answer.message(2);
      String done = member.truth(5) ? "added as learner to" : "added to";
      show(cluster, answer, Shape.MEMBER_ADD, member.number(1), done);
      if (cluster.display().format() == Display.Format.SIMPLE) {
        tellHowToStart(call.out(), words.getFirst(), urls, answer);
      }
    }
  }

  private static String guessedUrls(List<String> words) {
    StringBuilder guess = new StringBuilder();
    for (String word : words) {
      if (word.toLowerCase(Locale.ROOT).startsWith("http")) {
        guess.append(", did you mean --peer-urls=").append(word);
      }
    }
    return guess.toString();
  }

  /// Writes each of `--peer-urls` to the request. @return all of them, as given
  private static String peerUrls(Invocation call, int field, ProtoWriter request) throws ToolException {
    String urls = call.text("peer-urls");
    if (urls.isEmpty()) {
      throw new ArgumentsException("member peer urls not provided");
    }
    for (String url : urls.split(",", -1)) {
      PeerUrl.check(url);
      byte[] bytes = NativeText.encode(url);
      request.bytesAlways(field, bytes, 0, bytes.length);
    }
    return urls;
  }

  /// The variables that the new member's process is to be started with.
  private static void tellHowToStart(Output out, String name, String urls, Message answer) throws IOException {
    long id = answer.message(2).number(1);
    List<String> cluster = new ArrayList<>();
    for (Message member : answer.messages(3)) {
      for (String url : member.texts(3)) {
        cluster.add((member.number(1) == id ? name : member.text(2)) + "=" + url);
      }
    }
    out.text("\nETCD_NAME=").line(GoText.quote(name));
    out.text("ETCD_INITIAL_CLUSTER=").line(GoText.quote(String.join(",", cluster)));
    out.text("ETCD_INITIAL_ADVERTISE_PEER_URLS=").line(GoText.quote(urls));
    out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
  }

  static void remove(Invocation call) throws ToolException, IOException, InterruptedException {
    change(call, id(call), new ProtoWriter(16), "Cluster/MemberRemove", "removed from");
  }

  static void promote(Invocation call) throws ToolException, IOException, InterruptedException {
    change(call, id(call), new ProtoWriter(16), "Cluster/MemberPromote", "promoted in");
  }

  static void update(Invocation call) throws ToolException, IOException, InterruptedException {
    long id = id(call);
    ProtoWriter urls = new ProtoWriter(64);
    peerUrls(call, 2, urls);
    change(call, id, urls, "Cluster/MemberUpdate", "updated in");
  }

  /// @param more what the request has beside the id
  private static void change(Invocation call, long id, ProtoWriter more, String method, String done)
      throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.number(1, id);
    request.append(more.finish());
    try (Session cluster = Session.open(call)) {
      show(cluster, cluster.ask(method, request), Shape.MEMBERS, id, done);
    }
  }

  private static long id(Invocation call) throws ToolException {
    if (call.words().size() != 1) {
      throw new ArgumentsException("member ID is not provided");
    }
    try {
      return GoText.unsigned(call.words().getFirst(), 16);
    } catch (BadValueException e) {
      throw new ArgumentsException("bad member ID arg (" + e.getMessage() + "), expecting ID in Hex");
    }
  }

  /// @param done what has been done to member `id`, such as `removed from`
  private static void show(Session cluster, Message answer, Shape shape, long id, String done)
      throws ToolException, IOException {
    Display display = cluster.display();
    if (display.format() == Display.Format.SIMPLE) {
      display.out().text("Member ").text(padded(id)).text(" ").text(done).text(" cluster ");
      display.out().line(padded(answer.message(1).number(1)));
    } else if (display.format() == Display.Format.JSON && display.isHex()) {
      showInHex(display, answer, shape);
    } else {
      display.whole(shape, answer);
    }
  }

  private static String padded(long id) {
    String text = Long.toHexString(id);
    return " ".repeat(ID_WIDTH - text.length()) + text;
  }

  static void list(Invocation call) throws ToolException, IOException, InterruptedException {
    boolean isLinearizable =
        switch (call.text("consistency")) {
          case "l" -> true;
          case "s" -> false;
          default -> {
            String given = GoText.quote(call.text("consistency"));
            throw new ToolException(ExitStatus.BAD_FEATURE, "unknown consistency flag " + given);
          }
        };
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.ask("Cluster/MemberList", listRequest(isLinearizable));
      Display display = cluster.display();
      switch (display.format()) {
        case SIMPLE -> {
          for (Message member : answer.messages(2)) {
            display.out().line(String.join(", ", row(member)));
          }
        }
        case TABLE -> {
          Table table = new Table("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner");
          for (Message member : answer.messages(2)) {
            table.row(row(member));
          }
          display.out().text(table.text());
        }
        case FIELDS -> showFields(display, answer);
        default -> {
          if (display.format() == Display.Format.JSON && display.isHex()) {
            showInHex(display, answer, Shape.MEMBERS);
          } else {
            display.whole(Shape.MEMBERS, answer);
          }
        }
      }
    }
  }

  static ProtoWriter listRequest(boolean isLinearizable) {
    ProtoWriter request = new ProtoWriter(2);
    request.flag(1, isLinearizable);
    return request;
  }

  private static String[] row(Message member) throws IOException {
    return new String[] {
      Long.toHexString(member.number(1)),
      member.bytes(2).length == 0 ? "unstarted" : "started",
      member.text(2),
      String.join(",", member.texts(3)),
      String.join(",", member.texts(4)),
      Boolean.toString(member.truth(5))
    };
  }

  private static void showFields(Display display, Message answer) throws IOException {
    Fields fields = display.fields();
    fields.header(answer);
    for (Message member : answer.messages(2)) {
      fields.member("ID", member.number(1));
      fields.quoted("Name", member.text(2));
      for (String url : member.texts(3)) {
        fields.quoted("PeerURL", url);
      }
      for (String url : member.texts(4)) {
        fields.quoted("ClientURL", url);
      }
      fields.bare("IsLearner", Boolean.toString(member.truth(5)));
      display.out().line("");
    }
  }

  /// `-w json --hex`: ids as texts, which are there even when they are zero.
  private static void showInHex(Display display, Message answer, Shape shape) throws IOException {
    Json json = display.json().begin('{');
    Message header = answer.message(1);
    json.name("header").begin('{');
    json.text("cluster_id", Long.toHexString(header.number(1))).text("member_id", Long.toHexString(header.number(2)));
    if (header.number(3) != 0) {
      json.number("revision", header.number(3));
    }
    if (header.number(4) != 0) {
      json.unsigned("raft_term", header.number(4));
    }
    json.end('}');
    int list = 2;
    if (shape == Shape.MEMBER_ADD) {
      memberInHex(json.name("member"), answer.message(2));
      list = 3;
    }
    json.name("members").begin('[');
    for (Message member : answer.messages(list)) {
      memberInHex(json, member);
    }
    json.end(']').end('}').line();
  }

  private static void memberInHex(Json json, Message member) throws IOException {
    json.begin('{').text("ID", Long.toHexString(member.number(1)));
    json.fields(Shape.MEMBER_WITHOUT_ID, member).end('}');
  }
}
