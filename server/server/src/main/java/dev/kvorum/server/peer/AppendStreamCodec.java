package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.wal.MessageCodec;
import dev.kvorum.wal.RaftCodec;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The stream for appends, etcd's "msgapp v2".
///
/// Most appends continue where the previous one ended. Both ends remember that position, so only the entries and the
/// commit index are sent:
///
/// ```text
/// 00                                                     a heartbeat of the link
/// 01  count  count × (length  raftpb.Entry)  commit      an append that goes on
/// 02  length  raftpb.Message                             any other; what follows goes on from its end
/// ```
///
/// Numbers take eight bytes.
final class AppendStreamCodec {
  private static final int HEARTBEAT = 0;
  private static final int ENTRIES = 1;
  private static final int WHOLE = 2;

  private AppendStreamCodec() {}

  /// Where the last append ended: (`index`, `term`), at first nowhere.
  private static final class Place {
    private long index;
    private long term;

    boolean isBefore(Message.Append append) {
      return index == append.prevIndex() && term == append.prevTerm() && term == append.term();
    }

    void moveBehind(Message.Append append) {
      List<Entry> entries = append.entries();
      index = entries.isEmpty() ? append.prevIndex() : entries.getLast().index();
      term = append.term();
    }
  }

  static final class Encoder implements StreamEncoder {
    /// The most that an entry takes before its data.
    private static final int HEAD_BYTES_MAX = 32;

    private final Place place = new Place();
    private final byte[] head = new byte[HEAD_BYTES_MAX];

    @Override
    public void encode(Outgoing outgoing, Pieces out) {
      Message.Append append = (Message.Append) outgoing.message();
      if (place.isBefore(append)) {
        out.expect(outgoing.sizeBytes() + (long) Long.BYTES * append.entries().size());
        out.room().writeByte(ENTRIES).writeLong(append.entries().size());
        for (int i = 0; i < append.entries().size(); i++) {
          Entry entry = append.entries().get(i);
          out.room().writeLong(RaftCodec.sizeOf(entry)).writeBytes(head, 0, RaftCodec.putHead(entry, head, 0));
          out.add(entry.data().array());
        }
        out.room().writeLong(append.commit());
      } else {
        out.room().writeByte(WHOLE);
        MessageStreamCodec.encode(append, out);
      }
      place.moveBehind(append);
    }

    @Override
    public void encodeHeartbeat(Pieces out) {
      out.room().writeByte(HEARTBEAT);
    }
  }

  static final class Decoder implements StreamDecoder {
    /// What an entry costs however short it is, counted against the limit of a message.
    private static final int ENTRY_BYTES = 64;

    private final long remote;
    private final long local;
    private final int bytesMax;
    private final Place place = new Place();
    private final Part part = new Part();
    private Awaited awaited = Awaited.TYPE;
    private List<Entry> entries = new ArrayList<>();
    private long entriesMissing;
    private long entriesBytes;
    private int length;

    private enum Awaited { TYPE, COUNT, ENTRY_LENGTH, ENTRY, COMMIT, MESSAGE_LENGTH, MESSAGE }

    Decoder(long remote, long local, int bytesMax) {
      this.remote = remote;
      this.local = local;
      this.bytesMax = bytesMax;
    }

    @Override
    public void decode(ByteBuf piece, Consumer<Message> out) throws WireFormatException {
      while (part.fill(piece, lengthAwaited())) {
        take(out);
      }
    }

    private int lengthAwaited() {
      return switch (awaited) {
        case TYPE -> 1;
        case COUNT, ENTRY_LENGTH, COMMIT, MESSAGE_LENGTH -> Long.BYTES;
        case ENTRY, MESSAGE -> length;
      };
    }

    private void take(Consumer<Message> out) throws WireFormatException {
      switch (awaited) {
        case TYPE -> awaited = behindType(part.bytes()[0]);
        case COUNT -> {
          entries = new ArrayList<>();
          entriesMissing = part.number();
          entriesBytes = 0;
          awaited = nextEntry();
        }
        case ENTRY_LENGTH -> {
          length = MessageStreamCodec.checked(part.number(), bytesMax);
          entriesBytes = MessageStreamCodec.checked(entriesBytes + length + ENTRY_BYTES, bytesMax);
          awaited = Awaited.ENTRY;
        }
        case ENTRY -> {
          entries.add(RaftCodec.decodeEntry(part.bytes(), 0, length));
          entriesMissing--;
          awaited = nextEntry();
        }
        case COMMIT -> {
          Message.Append append =
              new Message.Append(local, remote, place.term, place.term, place.index, entries, part.number());
          place.index += entries.size();
          entries = new ArrayList<>();
          awaited = Awaited.TYPE;
          out.accept(append);
        }
        case MESSAGE_LENGTH -> {
          length = MessageStreamCodec.checked(part.number(), bytesMax);
          awaited = Awaited.MESSAGE;
        }
        case MESSAGE -> {
          Message message = MessageCodec.decode(part.bytes(), 0, length);
          if (!(message instanceof Message.Append append)) {
            throw new WireFormatException(message.type() + " in a stream of appends");
          }
          place.moveBehind(append);
          awaited = Awaited.TYPE;
          out.accept(append);
        }
      }
    }

    private static Awaited behindType(byte type) throws WireFormatException {
      return switch (type) {
        case HEARTBEAT -> Awaited.TYPE;
        case ENTRIES -> Awaited.COUNT;
        case WHOLE -> Awaited.MESSAGE_LENGTH;
        default -> throw new WireFormatException("failed to parse type " + (type & 0xff) + " in msgappv2 stream");
      };
    }

    private Awaited nextEntry() {
      return entriesMissing == 0 ? Awaited.COMMIT : Awaited.ENTRY_LENGTH;
    }
  }
}
