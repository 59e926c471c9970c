package dev.kvorum.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest.SortOrder;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What stands for a request in JSON, and what does not. Texts and judgements are those of etcd 3.7.4.
class JsonRequestTest {
  private static byte[] bytes(String json) {
    return json.getBytes(StandardCharsets.UTF_8);
  }

  private static RangeRequest range(String json) throws Exception {
    return RangeRequest.parseFrom(encoded(bytes(json), RangeRequest.getDescriptor()));
  }

  /// The first request of a body that arrives byte by byte.
  private static byte[] encoded(byte[] json, Descriptor type) {
    JsonValues values = new JsonValues(type);
    byte @Nullable [] first = null;
    for (int i = 0; i < json.length && first == null; i++) {
      values.add(Unpooled.wrappedBuffer(json, i, 1));
      first = values.next();
    }
    return Objects.requireNonNull(first == null ? values.last() : first);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"range_end\":\"Pz8_\",\"limit\":\"7\",\"sort_order\":\"ASCEND\",\"keys_only\":true}",
        "{\"rangeEnd\":\"Pz8/\",\"limit\":7,\"sortOrder\":1,\"keysOnly\":true}",
        "{\"rangeEnd\":\"Pz\\n8/\",\"limit\":\"7,\",\"sortOrder\":1,\"keysOnly\":true}",
        " {\n\"limit\" : 0.7e1 , \"sort_order\":1,\"keys_only\":true,\"serializable\":false,\"range_end\":\"Pz8_\"} x",
        "{\"key\":null,\"a\":{\"b\":[1,{}]},\"limit\":7.0,\"sort_order\":\"ASCEND\",\"sort_target\":\"NONE\","
            + "\"keys_only\":true,\"range_end\":\"\\u0050z8_\"}"
      })
  void aRequestMayBeWrittenInManyWays(String json) throws Exception {
    assertThat(range(json))
        .isEqualTo(
            RangeRequest.newBuilder()
                .setRangeEnd(ByteString.copyFromUtf8("???"))
                .setLimit(7)
                .setSortOrder(SortOrder.ASCEND)
                .setKeysOnly(true)
                .build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{\"key\":\"Zm9v*\"} | proto: (line 1:8): invalid value for bytes field key: \"Zm9v*\"",
        "{\"key\":\"\\ud800\"} | proto: syntax error (line 1:8): invalid UTF-8 in string",
        "{\"keys_only\":\"\\ud800\"} | proto: syntax error (line 1:14): invalid UTF-8 in string",
        "{\"a\":[\"\\ud800\"]} | proto: syntax error (line 1:7): invalid UTF-8 in string",
        "~  {\"key\":5}~ | proto: (line 1:8): invalid value for bytes field key: 5",
        "{\"limit\":1e-99999999} | proto: (line 1:10): invalid value for int64 field limit: 1e-99999999",
        "{\"limit\":\"7x\"} | proto: (line 1:10): invalid value for int64 field limit: \"7x\"",
        "{\"key\":5} | proto: (line 1:8): invalid value for bytes field key: 5",
        "{\"limit\":\"x\"} | proto: (line 1:10): invalid value for int64 field limit: \"x\"",
        "{\"limit\":1.5} | proto: (line 1:10): invalid value for int64 field limit: 1.5",
        "{\"limit\":9223372036854775808} | "
            + "proto: (line 1:10): invalid value for int64 field limit: 9223372036854775808",
        "{\"limit\":1e999999999} | proto: (line 1:10): invalid value for int64 field limit: 1e999999999",
        "{\"keys_only\":\"true\"} | proto: (line 1:14): invalid value for bool field keysOnly: \"true\"",
        "{\"key\":\"\",\"key\":\"\"} | proto: (line 1:11): duplicate field \"key\"",
        "[1] | proto: syntax error (line 1:1): unexpected token [",
        "null | proto: syntax error (line 1:1): unexpected token null",
        "12 | proto: syntax error (line 1:1): unexpected token 12",
        "1\"a\" | proto: syntax error (line 1:1): unexpected token 1",
        "{\"key\":5,x} | invalid character 'x' looking for beginning of object key string",
        "{key:1} | invalid character 'k' looking for beginning of object key string",
        "{\"key\":tru} | invalid character '}' in literal true (expecting 'e')",
        "{\"key\" 1} | invalid character '1' after object key",
        "{\"a\":1 \"b\"} | invalid character '\"' after object key:value pair",
        "{\"a\":[1 2]} | invalid character '2' after array element",
        "{\"a\":01} | invalid character '1' after object key:value pair",
        "{\"a\":1.} | invalid character '}' after decimal point in numeric literal",
        "{\"a\":1e} | invalid character '}' in exponent of numeric literal",
        "{\"a\":-} | invalid character '}' in numeric literal",
        "{\"a\":\"\\x\"} | invalid character 'x' in string escape code",
        "{\"a\":\"\\u00g0\"} | invalid character 'g' in \\u hexadecimal character escape",
        "{\"a\":} | invalid character '}' looking for beginning of value",
        "{\"a\":[1,]} | invalid character ']' looking for beginning of value",
        "{\"a\":1,} | invalid character '}' looking for beginning of object key string",
        "{\"a\":1 | unexpected EOF"
      })
  void whatIsNoneIsRefusedInEtcdsWords(String json, String text) {
    assertThatThrownBy(() -> range(json)).hasMessage(text);
  }

  @Test
  void aTransactionIsRead() throws Exception {
    String json =
        "{\"compare\":[{\"key\":\"Zm9v\",\"target\":\"CREATE\",\"create_revision\":\"0\"}],"
            + "\"success\":[{\"request_put\":{\"key\":\"Zm9v\",\"value\":\"YmFy\"}},{\"requestRange\":{}}]}";
    ByteString foo = ByteString.copyFromUtf8("foo");
    PutRequest put = PutRequest.newBuilder().setKey(foo).setValue(ByteString.copyFromUtf8("bar")).build();
    assertThat(TxnRequest.parseFrom(encoded(bytes(json), TxnRequest.getDescriptor())))
        .isEqualTo(
            TxnRequest.newBuilder()
                .addCompare(
                    Compare.newBuilder()
                        .setKey(foo)
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance()))
                .build());
    String both = "{\"success\":[{\"request_put\":{},\"request_range\":{}}]}";
    assertThatThrownBy(() -> encoded(bytes(both), TxnRequest.getDescriptor()))
        .hasMessage(
            "proto: (line 1:31): error parsing \"request_range\", oneof etcdserverpb.RequestOp.request is already set");
  }

  @Test
  void nobodyNestsSoDeepThatTheStackEnds() {
    String deep = "{\"success\":[{\"request_txn\":".repeat(3_000) + "{}" + "}]}".repeat(3_000);
    assertThatThrownBy(() -> encoded(bytes(deep), TxnRequest.getDescriptor()))
        .hasMessage("proto: exceeded max recursion depth");
    assertThatThrownBy(() -> range("[".repeat(10_001))).hasMessage("exceeded max depth");
  }

  @Test
  void valuesAreFoundWhereverTheyAreCut() throws Exception {
    String text = " {\"a\":\"}\\\"{\",\"b\":[{},-1.5e+3,true],\"limit\":12}{}\n{\"limit\":345 } ";
    for (int cut = 0; cut <= text.length(); cut++) {
      JsonValues values = new JsonValues(RangeRequest.getDescriptor());
      StringBuilder heard = new StringBuilder();
      for (String part : new String[] {text.substring(0, cut), text.substring(cut)}) {
        values.add(Unpooled.wrappedBuffer(bytes(part)));
        for (byte @Nullable [] next = values.next(); next != null; next = values.next()) {
          heard.append(RangeRequest.parseFrom(next).getLimit()).append('|');
        }
      }
      assertThat(heard.toString()).as("cut at %s", cut).isEqualTo("12|0|345|");
      assertThat(values.last()).isNull();
    }
  }

  @Test
  void onlyTheMessageAndTheLastTokenOfAnUnfinishedValueAreKept() {
    JsonValues values = new JsonValues(RangeRequest.getDescriptor());
    String ignored = "\"revision\":\"0\",\"sort_order\":\"NONE\",\"other\":[1,2,3]," + " ".repeat(1000);
    values.add(Unpooled.wrappedBuffer(bytes("{\"limit\":7," + ignored + "\"key\":\"" + "b".repeat(100))));
    assertThat(values.next()).isNull();
    assertThat(values.heldBytes()).isEqualTo(values.unfinishedBytes()).isEqualTo(2 + 101);
  }

  @Test
  void anErrorNamesItsLineAndColumn() {
    assertThatThrownBy(() -> range("\n {\n\"limit\":1,\n \"\u00e9\":2,\"key\":5}"))
        .hasMessage("proto: (line 3:14): invalid value for bytes field key: 5");
  }

  @Test
  void whatIsWrittenIsReadAsTheSame() throws Exception {
    Message message =
        TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder().setCreateRevision(0).setResult(Compare.CompareResult.GREATER))
            .addCompare(Compare.newBuilder().setValue(ByteString.copyFrom(new byte[] {-1, 0, 1})))
            .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setLimit(Long.MIN_VALUE)))
            .build();
    ByteBuf json = Unpooled.buffer();
    JsonAnswer.write(Encoded.wrap(message.toByteArray()), message.getDescriptorForType(), json);
    assertThat(json.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            "{\"compare\":[{\"result\":\"GREATER\",\"create_revision\":\"0\"},{\"value\":\"/wAB\"}],"
                + "\"failure\":[{\"request_range\":{\"limit\":\"-9223372036854775808\"}}]}");
    byte[] written = new byte[json.readableBytes()];
    json.readBytes(written);
    assertThat(TxnRequest.parseFrom(encoded(written, message.getDescriptorForType()))).isEqualTo(message);
  }
}
