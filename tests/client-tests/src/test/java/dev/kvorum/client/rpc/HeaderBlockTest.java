package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeaderBlockTest {
  private static Map<String, String> read(String hex) throws ProtocolException {
    return HeaderBlock.read(HexFormat.of().parseHex(hex));
  }

  /// With texts packed as tightly as they go, and all characters that a header may have.
  @Test
  void readsWhatAnotherLibraryWrites() throws Exception {
    StringBuilder all = new StringBuilder();
    for (char c = ' '; c < 256; c++) {
      all.append(c);
    }
    DefaultHttp2HeadersEncoder encoder =
        new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, false, 16, 0);
    encoder.configuration().maxHeaderTableSize(0);
    ByteBuf block = Unpooled.buffer();
    Http2Headers headers = new DefaultHttp2Headers(false).status("200").add("content-type", "application/grpc");
    encoder.encodeHeaders(1, headers.add("all", all).add("e", ""), block);
    assertThat(HeaderBlock.read(ByteBufUtil.getBytes(block)))
        .containsExactly(
            Map.entry(":status", "200"), Map.entry("content-type", "application/grpc"),
            Map.entry("all", all.toString()), Map.entry("e", ""));
  }

  /// RFC 7541, C.4.1 and C.6.1.
  @Test
  void readsTheExamplesOfTheStandard() throws Exception {
    assertThat(read("828684418cf1e3c2e5f23a6ba0ab90f4ff"))
        .isEqualTo(Map.of(":method", "GET", ":scheme", "http", ":path", "/", ":authority", "www.example.com"));
    assertThat(read("488264025885aec3771a4b"))
        .isEqualTo(Map.of(":status", "302", "cache-control", "private"));
  }

  @Test
  void readsWhatItWritesAtAnyLength() throws Exception {
    for (int length : new int[] {0, 1, 126, 127, 128, 254, 255, 256, 16_510, 16_511, 100_000}) {
      ByteArrayOutputStream block = new ByteArrayOutputStream();
      HeaderBlock.write(block, "token", "x".repeat(length));
      assertThat(HeaderBlock.read(block.toByteArray()).get("token")).hasSize(length);
    }
  }

  @Test
  void refusesWhatIsMalformed() {
    for (String hex :
        new String[] {
          "be", // an entry that the server never sent
          "80",
          "00", "0005616263", // cut short
          "00ffffffffffffff", // a length beyond everything
          "008100", // seven bits are filled up with ones, not zeros
          "0084ffffffff" // nothing but the end
        }) {
      assertThatThrownBy(() -> read(hex)).as(hex).isInstanceOf(ProtocolException.class);
    }
  }
}
