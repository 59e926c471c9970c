package dev.kvorum.client.rpc;

import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/// Headers as HTTP/2 packs them (HPACK, RFC 7541), without the memory of earlier blocks: we announce a table of no
/// size, so that each block can be read by itself, and write every header in full.
final class HeaderBlock {
  /// The static table (RFC 7541, appendix A), numbered from 1.
  private static final String[] KNOWN =
      (":authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https"
              + "|:status=200|:status=204|:status=206|:status=304|:status=400|:status=404|:status=500"
              + "|accept-charset|accept-encoding=gzip, deflate|accept-language|accept-ranges|accept"
              + "|access-control-allow-origin|age|allow|authorization|cache-control|content-disposition"
              + "|content-encoding|content-language|content-length|content-location|content-range|content-type"
              + "|cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range"
              + "|if-unmodified-since|last-modified|link|location|max-forwards|proxy-authenticate"
              + "|proxy-authorization|range|referer|refresh|retry-after|server|set-cookie"
              + "|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate")
          .split("\\|");

  private static final int NOT_INDEXED = 0x00;
  /// Keeps a secret out of the tables of proxies, too (§7.1.3).
  private static final int NEVER_INDEXED = 0x10;
  private static final byte TABLE_SIZE_ZERO = 0x20;

  private final byte[] block;
  private int at;

  private HeaderBlock(byte[] block) {
    this.block = block;
  }

  /// Appends a header to a block that is being written.
  static void write(ByteArrayOutputStream out, String name, String value) {
    out.write(name.equals("token") ? NEVER_INDEXED : NOT_INDEXED);
    write(out, name);
    write(out, value);
  }

  private static void write(ByteArrayOutputStream out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    int rest = bytes.length;
    if (rest < 127) {
      out.write(rest);
    } else {
      out.write(127);
      for (rest -= 127; rest > 127; rest >>>= 7) {
        out.write(rest | 128);
      }
      out.write(rest);
    }
    out.writeBytes(bytes);
  }

  /// Puts a dynamic table size update to 0 before the headers of a block (§6.3).
  static byte[] withEmptyTable(byte[] block) {
    byte[] longer = new byte[1 + block.length];
    longer[0] = TABLE_SIZE_ZERO;
    System.arraycopy(block, 0, longer, 1, block.length);
    return longer;
  }

  /// What a block says; of headers with one name the first.
  ///
  /// @throws ProtocolException when it is malformed, or refers to earlier ones
  static Map<String, String> read(byte[] block) throws ProtocolException {
    try {
      return new HeaderBlock(block).headers();
    } catch (ArrayIndexOutOfBoundsException e) {
      throw new ProtocolException("a header block ends too early");
    }
  }

  private Map<String, String> headers() throws ProtocolException {
    Map<String, String> headers = new LinkedHashMap<>();
    while (at < block.length) {
      int first = block[at] & 0xff;
      if (first >= 0x80) {
        String known = known(number(7));
        int equals = known.indexOf('=');
        headers.putIfAbsent(nameOf(known), equals < 0 ? "" : known.substring(equals + 1));
      } else if (first >= 0x40) {
        literal(headers, number(6)); // to be remembered, had the table any room
      } else if (first >= 0x20) {
        if (number(5) > 0 || !headers.isEmpty()) {
          throw new ProtocolException("an invalid dynamic table size update");
        }
      } else {
        literal(headers, number(4));
      }
    }
    return headers;
  }

  private void literal(Map<String, String> headers, int nameIndex) throws ProtocolException {
    String name = nameIndex == 0 ? text() : nameOf(known(nameIndex));
    headers.putIfAbsent(name, text());
  }

  private static String known(int index) throws ProtocolException {
    if (index < 1 || index > KNOWN.length) {
      throw new ProtocolException("a header refers to entry " + index + " of a table that was to be empty");
    }
    return KNOWN[index - 1];
  }

  private static String nameOf(String known) {
    int equals = known.indexOf('=');
    return equals < 0 ? known : known.substring(0, equals);
  }

  /// A number that begins in the last `bits` of a byte (§5.1).
  private int number(int bits) throws ProtocolException {
    int full = (1 << bits) - 1;
    int number = block[at++] & full;
    if (number < full) {
      return number;
    }
    for (int shift = 0; shift < 28; shift += 7) {
      int next = block[at++];
      number += (next & 127) << shift;
      if (next >= 0) {
        return number;
      }
    }
    throw new ProtocolException("a number in a header block is too large");
  }

  private String text() throws ProtocolException {
    boolean packed = block[at] < 0;
    int length = number(7);
    if (length < 0 || length > block.length - at) {
      throw new ProtocolException("a header is longer than its block");
    }
    int from = at;
    at += length;
    return packed ? Huffman.read(block, from, at) : new String(block, from, length, StandardCharsets.ISO_8859_1);
  }
}
