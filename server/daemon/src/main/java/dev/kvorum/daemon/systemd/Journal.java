package dev.kvorum.daemon.systemd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.kvorum.env.Linux;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The output `systemd/journal`: each write is one line of the log, and becomes one entry with the fields that etcd
/// gives it. The format is journald's "native protocol". A line that the journal does not take goes to another output.
public final class Journal implements WritableByteChannel {
  private static final String SOCKET = "/run/systemd/journal/socket";

  /// The level and the directory of the caller, in a JSON line or a console line.
  private static final Pattern HEAD =
      Pattern.compile("(?:\\{\"level\":\"|\\S+\t)(\\w+)(?:.*?(?:\"caller\":\"|\t)(\\w+)/)?");

  private static final int HEAD_BYTES_MAX = 160;

  private final Linux.Datagrams socket;
  private final WritableByteChannel fallback;

  private Journal(Linux.Datagrams socket, WritableByteChannel fallback) {
    this.socket = socket;
    this.fallback = fallback;
  }

  /// @throws IOException if this machine has no journal, or this process may not reach it
  public static Journal open(WritableByteChannel fallback) throws IOException {
    if (!Files.exists(Path.of(SOCKET))) {
      throw new IOException("there is no " + SOCKET);
    }
    return new Journal(InitDaemon.connect(SOCKET), fallback);
  }

  @Override
  public int write(ByteBuffer line) throws IOException {
    if (line.position() > 0) {
      return fallback.write(line); // the rest of a line that began there
    }
    try {
      socket.send(entryOf(line.duplicate()));
    } catch (IOException tooLongOrNoJournal) {
      return fallback.write(line);
    }
    return line.position(line.limit()).limit();
  }

  static byte[] entryOf(ByteBuffer line) {
    Matcher head = HEAD.matcher(ISO_8859_1.decode(line.slice(0, Math.min(line.limit(), HEAD_BYTES_MAX))));
    boolean matches = head.lookingAt();
    String directory = matches && head.group(2) != null ? head.group(2) : ".";
    byte[] fields =
        ("PRIORITY=" + priorityOf(matches ? head.group(1) : "") + "\nPACKAGE=" + directory
                + "\nSYSLOG_IDENTIFIER=etcd\nMESSAGE\n")
            .getBytes(ISO_8859_1);
    // A value that contains a line break is preceded by its length.
    return ByteBuffer.allocate(fields.length + Long.BYTES + line.limit() + 1)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(fields)
        .putLong(line.limit())
        .put(line)
        .put((byte) '\n')
        .array();
  }

  private static int priorityOf(String level) {
    return switch (level) {
      case "fatal", "panic" -> 2;
      case "error" -> 3;
      case "warn" -> 4;
      case "debug" -> 7;
      default -> 6;
    };
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {
    socket.close();
  }
}
