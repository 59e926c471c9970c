package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.wal.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The bytes of both streams, against what was captured of etcd and against themselves.
class StreamCodecTest {
  private static final long FOLLOWER = 0x1fe5fea60ea7a394L;
  private static final long LEADER = 0x2bb1d0f680a7b5c5L;
  private static final String TO_FOLLOWER = "1094c79ef5e0d4fff21f";
  private static final String FROM_LEADER = "18c5eb9e85e89ef4d82b";

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  private byte[] encode(StreamEncoder encoder, Message... messages) {
    Pieces pieces = new Pieces(ByteBufAllocator.DEFAULT);
    for (Message message : messages) {
      encoder.encode(Outgoing.of(message), pieces);
    }
    GatheredStream stream = new GatheredStream();
    pieces.writeTo(stream);
    return stream.bytes.toByteArray();
  }

  private static byte[] heartbeat(StreamEncoder encoder) {
    Pieces pieces = new Pieces(ByteBufAllocator.DEFAULT);
    encoder.encodeHeartbeat(pieces);
    GatheredStream stream = new GatheredStream();
    pieces.writeTo(stream);
    return stream.bytes.toByteArray();
  }

  private static List<Message> decode(StreamDecoder decoder, byte[] bytes) throws WireFormatException {
    List<Message> messages = new ArrayList<>();
    decoder.decode(Unpooled.wrappedBuffer(bytes), messages::add);
    return messages;
  }

  private static Message.Append append(long prevTerm, long prevIndex, long commit, Entry... entries) {
    return new Message.Append(FOLLOWER, LEADER, 2, prevTerm, prevIndex, List.of(entries), commit);
  }

  private static Entry entry(long index, String data) {
    return Entry.normal(2, index, Bytes.utf8(data));
  }

  // ---- Appends

  @Test
  void anAppendThatGoesOnSaysNoMoreThanEntriesAndCommitIndex() {
    AppendStreamCodec.Encoder encoder = new AppendStreamCodec.Encoder();
    assertThat(encode(encoder, append(1, 2, 2, Entry.normal(2, 3, Bytes.EMPTY))))
        .isEqualTo(
            hex(
                "02 0000000000000024 0803" + TO_FOLLOWER + FROM_LEADER
                    + "2002 2801 3002 3a0410021803 4002"));
    assertThat(encode(encoder, append(2, 3, 3, entry(4, "v"))))
        .isEqualTo(hex("01 0000000000000001 0000000000000007 10021804220176 0000000000000003"));
    assertThat(encode(encoder, append(2, 4, 4))).isEqualTo(hex("01 0000000000000000 0000000000000004"));
    assertThat(heartbeat(encoder)).isEqualTo(hex("00"));
  }

  @Test
  void appendsOfOlderMembersReadTheSame() throws Exception {
    AppendStreamCodec.Decoder decoder = appends();
    byte[] whole =
        hex(
            "02 0000000000000036 0803" + TO_FOLLOWER + FROM_LEADER
                + "2002 2801 3002 3a06080010021803 4002 4a0a12080a022800 1000 1800 5000 5800");
    assertThat(decode(decoder, whole)).containsExactly(append(1, 2, 2, Entry.normal(2, 3, Bytes.EMPTY)));
    assertThat(decode(decoder, hex("01 0000000000000001 0000000000000009 080010021804220176 0000000000000003")))
        .containsExactly(append(2, 3, 3, entry(4, "v")));
    assertThat(decode(decoder, hex("01 0000000000000000 0000000000000004"))).containsExactly(append(2, 4, 4));
    assertThat(decode(decoder, hex("00"))).isEmpty();
  }

  @Test
  void anAppendThatStartsElsewhereIsSentWholeAndTheNextGoesOnFromThere() throws Exception {
    AppendStreamCodec.Encoder encoder = new AppendStreamCodec.Encoder();
    Message[] messages = {
      append(2, 9, 9, entry(10, "a")),
      append(2, 9, 9, entry(10, "a"), entry(11, "b")), // again: the first was refused, or lost
      append(2, 11, 9, entry(12, "c")),
      new Message.Append(FOLLOWER, LEADER, 3, 2, 12, List.of(), 9), // a new term
      new Message.Append(FOLLOWER, LEADER, 3, 2, 12, List.of(Entry.normal(3, 13, Bytes.EMPTY)), 9)
    };
    byte[] bytes = encode(encoder, messages);
    assertThat(decode(appends(), bytes)).containsExactly(messages);
  }

  @SeededTest
  void appendsSurviveTheTripWhateverPiecesTheyComeIn(long seed) throws Exception {
    for (int round = 0; round < 200; round++) {
      SplittableRandom random = new SplittableRandom(seed + round);
      List<Message> sent = new ArrayList<>();
      AppendStreamCodec.Encoder encoder = new AppendStreamCodec.Encoder();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      long index = random.nextInt(5);
      long term = 1;
      long prevTerm = index == 0 ? 0 : 1;
      for (int i = 0; i < 20; i++) {
        if (random.nextInt(8) == 0) {
          term++;
        }
        List<Entry> entries = new ArrayList<>();
        for (int n = random.nextInt(4); n > 0; n--) {
          byte[] data = new byte[random.nextInt(random.nextInt(10) == 0 ? 20_000 : 300)];
          random.nextBytes(data);
          entries.add(Entry.normal(term, index + entries.size() + 1, Bytes.wrap(data)));
        }
        Message.Append next =
            new Message.Append(FOLLOWER, LEADER, term, prevTerm, index, entries, random.nextLong(index + 1));
        sent.add(next);
        bytes.writeBytes(encode(encoder, next));
        if (random.nextInt(3) == 0) {
          bytes.writeBytes(heartbeat(encoder));
        }
        if (random.nextInt(5) != 0) { // else the same place again, as after a loss
          index += entries.size();
          prevTerm = entries.isEmpty() ? prevTerm : term;
        }
      }
      assertThat(decodeInPieces(appends(), bytes.toByteArray(), random))
          .as("seed %d", seed + round)
          .isEqualTo(sent);
    }
  }

  private static List<Message> decodeInPieces(StreamDecoder decoder, byte[] bytes, SplittableRandom random)
      throws WireFormatException {
    List<Message> messages = new ArrayList<>();
    ByteBuf left = Unpooled.wrappedBuffer(bytes);
    while (left.isReadable()) {
      int length = 1 + random.nextInt(Math.min(left.readableBytes(), 1 + random.nextInt(5_000)));
      decoder.decode(left.readSlice(length), messages::add);
    }
    return messages;
  }

  // ---- Any message

  @Test
  void messagesAreSentBehindTheirLength() throws Exception {
    Message vote = new Message.Vote(FOLLOWER, LEADER, 2, 1, 3, Bytes.EMPTY);
    byte[] bytes = encode(new MessageStreamCodec.Encoder(), vote, MessageCodec.LINK_HEARTBEAT);
    assertThat(bytes)
        .isEqualTo(
            hex(
                "000000000000001c 0805" + TO_FOLLOWER + FROM_LEADER + "2002 2801 3003 0000000000000002 0808"));
    assertThat(decode(messages(), bytes)).containsExactly(vote, MessageCodec.LINK_HEARTBEAT);
    assertThat(heartbeat(new MessageStreamCodec.Encoder())).isEqualTo(hex("0000000000000002 0808"));
  }

  @Test
  void aHeartbeatOfAnOlderLinkReadsTheSame() throws Exception {
    byte[] old = hex("000000000000001e 0808 1000 1800 2000 2800 3000 4000 4a0a12080a022800 1000 1800 5000 5800");
    assertThat(decode(messages(), old)).containsExactly(MessageCodec.LINK_HEARTBEAT);
  }

  // ---- What no member writes

  @Test
  void lengthsBeyondEveryLimitAreRefusedBeforeAnythingIsKeptForThem() {
    for (String length : List.of("0000000020000001", "7fffffffffffffff", "ffffffffffffffff")) {
      refuses(messages(), length, "limit exceeded");
      refuses(appends(), "02" + length, "limit exceeded");
      refuses(appends(), "01 0000000000000001" + length, "limit exceeded");
    }
    refuses(new MessageStreamCodec.Decoder(1 << 10), "0000000000000401", "limit exceeded");
  }

  @Test
  void entriesWithoutEndAreRefused() throws Exception {
    AppendStreamCodec.Decoder decoder = new AppendStreamCodec.Decoder(LEADER, FOLLOWER, 16 << 20);
    decode(decoder, hex("01 ffffffffffffffff"));
    byte[] emptyEntries = new byte[1 << 20];
    assertThatExceptionOfType(WireFormatException.class)
        .isThrownBy(
            () -> {
              for (int i = 0; i < 16; i++) {
                decode(decoder, emptyEntries);
              }
            });
  }

  @Test
  void whatIsNoAppendIsRefusedInAStreamOfAppends() {
    refuses(appends(), "03", "failed to parse type 3 in msgappv2 stream");
    refuses(appends(), "ff", "failed to parse type 255 in msgappv2 stream");
    refuses(appends(), "02 0000000000000002 0808", "in a stream of appends");
    refuses(appends(), "02 0000000000000002 ffff", "proto");
  }

  private static AppendStreamCodec.Decoder appends() {
    return new AppendStreamCodec.Decoder(LEADER, FOLLOWER, StreamDecoder.MESSAGE_BYTES_MAX);
  }

  private static MessageStreamCodec.Decoder messages() {
    return new MessageStreamCodec.Decoder(StreamDecoder.MESSAGE_BYTES_MAX);
  }

  private static void refuses(StreamDecoder decoder, String bytes, String why) {
    assertThatExceptionOfType(WireFormatException.class)
        .as(bytes)
        .isThrownBy(() -> decode(decoder, hex(bytes)))
        .withMessageContaining(why);
  }
}
