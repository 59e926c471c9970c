package dev.kvorum.server.peer;

import org.jspecify.annotations.Nullable;

/// The two streams between a pair of members, each way.
enum StreamKind {
  /// Appends alone, encoded by what went before ([AppendStreamCodec]).
  APPENDS("msgapp", "stream MsgApp v2"),

  /// Any message ([MessageStreamCodec]).
  MESSAGES("message", "stream Message");

  private static final String PREFIX = "/raft/stream/";

  private final String path;
  private final String label;

  StreamKind(String path, String label) {
    this.path = path;
    this.label = label;
  }

  /// Where `caller` asks for it.
  String pathFor(String caller) {
    return PREFIX + path + "/" + caller;
  }

  /// The kind that is asked for under `path`, the caller's id taken off; null when there is none.
  static @Nullable StreamKind at(String path) {
    for (StreamKind kind : values()) {
      if (path.equals(PREFIX + kind.path)) {
        return kind;
      }
    }
    return null;
  }

  /// etcd's name for it in logs.
  @Override
  public String toString() {
    return label;
  }

  StreamEncoder encoder() {
    return switch (this) {
      case APPENDS -> new AppendStreamCodec.Encoder();
      case MESSAGES -> new MessageStreamCodec.Encoder();
    };
  }

  /// @param remote the ID of the sending member
  /// @param local the ID of the receiving member
  /// @param bytesMax of one message
  StreamDecoder decoder(long remote, long local, int bytesMax) {
    return switch (this) {
      case APPENDS -> new AppendStreamCodec.Decoder(remote, local, bytesMax);
      case MESSAGES -> new MessageStreamCodec.Decoder(bytesMax);
    };
  }
}
