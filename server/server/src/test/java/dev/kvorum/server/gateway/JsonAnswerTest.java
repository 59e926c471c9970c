package dev.kvorum.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.inspectpb.TopResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class JsonAnswerTest {
  @Test
  void packedNumbersAreAList() {
    assertThat(json(TopResponse.newBuilder().addAllMissingMemberIds(List.of(0L, -1L)).build()))
        .asString()
        .isEqualTo("{\"missing_member_ids\":[\"0\",\"18446744073709551615\"]}");
  }

  @Test
  void everyFieldOfEveryRouteIsWrittenAndReadBack() throws Exception {
    for (Route route : Route.byPath().values()) {
      for (Descriptor type : List.of(route.request(), route.answer())) {
        Message message = filled(type, 5);
        JsonValues values = new JsonValues(type);
        values.add(Unpooled.wrappedBuffer(json(message)));
        byte[] encoded = Objects.requireNonNull(values.next());
        assertThat(DynamicMessage.parseFrom(type, encoded)).isEqualTo(message);
      }
    }
  }

  private static byte[] json(Message message) {
    ByteBuf json = Unpooled.buffer();
    JsonAnswer.write(Encoded.wrap(message.toByteArray()), message.getDescriptorForType(), json);
    return ByteBufUtil.getBytes(json);
  }

  private static Message filled(Descriptor type, int depth) {
    if (depth == 0) {
      return DynamicMessage.getDefaultInstance(type);
    }
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      Object value =
          switch (field.getJavaType()) {
            case INT -> -2;
            case LONG -> Long.MIN_VALUE + 1;
            case FLOAT -> 0.5f;
            case DOUBLE -> 0.5;
            case BOOLEAN -> true;
            case STRING -> "<\"é\n";
            case BYTE_STRING -> ByteString.fromHex("00ff");
            case ENUM -> field.getEnumType().getValues().getLast();
            case MESSAGE -> filled(field.getMessageType(), depth - 1);
          };
      message.setField(field, field.isRepeated() ? List.of(value, value) : value);
    }
    return message.build();
  }
}
