package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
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

/// `member`: lists and changes the cluster's members.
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
    String urls = peerUrls(call, Pb.MemberAddRequest.PEER_URLS, request);
    request.flag(Pb.MemberAddRequest.IS_LEARNER, call.truth("learner"));
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.ask("Cluster/MemberAdd", request);
      Message member = answer.message(Pb.MemberAddResponse.MEMBER);
      String done = member.truth(Pb.Member.IS_LEARNER) ? "added as learner to" : "added to";
      show(cluster, answer, Shape.MEMBER_ADD, member.number(Pb.Member.ID), done);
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
    long id = answer.message(Pb.MemberAddResponse.MEMBER).number(Pb.Member.ID);
    List<String> cluster = new ArrayList<>();
    for (Message member : answer.messages(Pb.MemberAddResponse.MEMBERS)) {
      for (String url : member.texts(Pb.Member.PEER_URLS)) {
        cluster.add((member.number(Pb.Member.ID) == id ? name : member.text(Pb.Member.NAME)) + "=" + url);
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
    peerUrls(call, Pb.MemberUpdateRequest.PEER_URLS, urls);
    change(call, id, urls, "Cluster/MemberUpdate", "updated in");
  }

  /// @param more what the request has beside the id
  private static void change(Invocation call, long id, ProtoWriter more, String method, String done)
      throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.number(Pb.MemberUpdateRequest.ID, id);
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
      display.out().line(padded(answer.header().number(Pb.ResponseHeader.CLUSTER_ID)));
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
          for (Message member : answer.messages(Pb.MemberListResponse.MEMBERS)) {
            display.out().line(String.join(", ", row(member)));
          }
        }
        case TABLE -> {
          Table table = new Table("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner");
          for (Message member : answer.messages(Pb.MemberListResponse.MEMBERS)) {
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
    request.flag(Pb.MemberListRequest.LINEARIZABLE, isLinearizable);
    return request;
  }

  private static String[] row(Message member) throws IOException {
    return new String[] {
      Long.toHexString(member.number(Pb.Member.ID)),
      member.bytes(Pb.Member.NAME).length == 0 ? "unstarted" : "started",
      member.text(Pb.Member.NAME),
      String.join(",", member.texts(Pb.Member.PEER_URLS)),
      String.join(",", member.texts(Pb.Member.CLIENT_URLS)),
      Boolean.toString(member.truth(Pb.Member.IS_LEARNER))
    };
  }

  private static void showFields(Display display, Message answer) throws IOException {
    Fields fields = display.fields();
    fields.header(answer);
    for (Message member : answer.messages(Pb.MemberListResponse.MEMBERS)) {
      fields.member("ID", member.number(Pb.Member.ID));
      fields.quoted("Name", member.text(Pb.Member.NAME));
      for (String url : member.texts(Pb.Member.PEER_URLS)) {
        fields.quoted("PeerURL", url);
      }
      for (String url : member.texts(Pb.Member.CLIENT_URLS)) {
        fields.quoted("ClientURL", url);
      }
      fields.bare("IsLearner", Boolean.toString(member.truth(Pb.Member.IS_LEARNER)));
      display.out().line("");
    }
  }

  /// `-w json --hex`: ids as texts, which are there even when they are zero.
  private static void showInHex(Display display, Message answer, Shape shape) throws IOException {
    Json json = display.json().begin('{');
    Message header = answer.header();
    json.name("header").begin('{');
    json.text("cluster_id", Long.toHexString(header.number(Pb.ResponseHeader.CLUSTER_ID)))
        .text("member_id", Long.toHexString(header.number(Pb.ResponseHeader.MEMBER_ID)));
    if (header.number(Pb.ResponseHeader.REVISION) != 0) {
      json.number("revision", header.number(Pb.ResponseHeader.REVISION));
    }
    if (header.number(Pb.ResponseHeader.RAFT_TERM) != 0) {
      json.unsigned("raft_term", header.number(Pb.ResponseHeader.RAFT_TERM));
    }
    json.end('}');
    int list = Pb.MemberListResponse.MEMBERS;
    if (shape == Shape.MEMBER_ADD) {
      memberInHex(json.name("member"), answer.message(Pb.MemberAddResponse.MEMBER));
      list = Pb.MemberAddResponse.MEMBERS;
    }
    json.name("members").begin('[');
    for (Message member : answer.messages(list)) {
      memberInHex(json, member);
    }
    json.end(']').end('}').line();
  }

  private static void memberInHex(Json json, Message member) throws IOException {
    json.begin('{').text("ID", Long.toHexString(member.number(Pb.Member.ID)));
    json.fields(Shape.MEMBER_WITHOUT_ID, member).end('}');
  }
}
