package dev.kvorum.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.fuzz.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The body of a request to the JSON gateway. The result must not depend on how the body is cut into pieces. Each
/// accepted message is valid for protobuf, and is the same after the gateway has written and read it.
public record GatewayTarget(Descriptor type) implements Target {
  private static final int SEED_DEPTH = 3;

  /// These requests have all kinds of fields.
  public static Stream<Target> all() {
    return Stream.of(
            TxnRequest.getDescriptor(), WatchRequest.getDescriptor(), AuthUserAddRequest.getDescriptor(),
            MemberAddRequest.getDescriptor(), MemberRemoveRequest.getDescriptor())
        .map(GatewayTarget::new);
  }

  /// @param refusal empty if the whole body is accepted
  private record Result(List<ByteString> messages, String refusal) {}

  @Override
  public int inputBytesMax() {
    return 1 << 14;
  }

  @Override
  public List<byte[]> seeds() {
    String stream = " {\"unknown\": [null, -1.5e+3, {\"\\u00e9\\n\": true}], \"ID\": 1.0e2}\n{}";
    List<byte[]> seeds = new ArrayList<>(List.of(stream.getBytes(StandardCharsets.UTF_8)));
    for (int choice = 0; choice < 4; choice++) {
      seeds.add(jsonOf(filled(type, choice, SEED_DEPTH).toByteString()));
    }
    return seeds;
  }

  /// A message with all fields, and with one field of each `oneof`.
  private static DynamicMessage filled(Descriptor type, int choice, int depth) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : depth == 0 ? List.<FieldDescriptor>of() : type.getFields()) {
      Object value =
          switch (field.getJavaType()) {
            case MESSAGE -> filled(field.getMessageType(), choice, depth - 1);
            case ENUM -> field.getEnumType().getValues().getLast();
            case BYTE_STRING -> ByteString.copyFromUtf8("key?>");
            case STRING -> "é\"<";
            case BOOLEAN -> true;
            default -> -1L;
          };
      if (field.isRepeated()) {
        message.addRepeatedField(field, value);
      } else if (field.getContainingOneof() == null
          || field.equals(field.getContainingOneof().getField(choice % field.getContainingOneof().getFieldCount()))) {
        message.setField(field, value);
      }
    }
    return message.build();
  }

  @Override
  public void run(byte[] input) throws IOException {
    Result whole = read(input, input.length);
    assertThat(read(input, 1 + input.length % 7)).isEqualTo(whole);
    for (ByteString message : whole.messages()) {
      Result again = read(jsonOf(message), Integer.MAX_VALUE);
      assertThat(again.refusal()).isEmpty();
      assertThat(decode(again.messages().getFirst())).isEqualTo(decode(message));
    }
    if (!whole.refusal().isEmpty()) {
      throw new IOException(whole.refusal());
    }
  }

  private Result read(byte[] body, int pieceBytes) {
    List<ByteString> messages = new ArrayList<>();
    JsonValues values = new JsonValues(type);
    try {
      for (int at = 0; at < body.length; at += pieceBytes) {
        values.add(Unpooled.wrappedBuffer(body, at, Math.min(pieceBytes, body.length - at)));
        for (byte[] message = values.next(); message != null; message = values.next()) {
          messages.add(ByteString.copyFrom(message));
        }
      }
      assertThat(values.last()).as("only a number ends with the body, and is no message").isNull();
      return new Result(messages, "");
    } catch (EtcdException refused) {
      assertThat(refused.code()).isEqualTo(GrpcCode.INVALID_ARGUMENT);
      return new Result(messages, String.valueOf(refused.getMessage()));
    }
  }

  private byte[] jsonOf(ByteString message) {
    ByteBuf json = Unpooled.buffer();
    JsonAnswer.write(Encoded.wrap(message.toByteArray()), type, json);
    return ByteBufUtil.getBytes(json);
  }

  /// In the canonical encoding.
  private ByteString decode(ByteString message) {
    try {
      return DynamicMessage.parseFrom(type, message).toByteString();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("the gateway has made an invalid message", e);
    }
  }
}
