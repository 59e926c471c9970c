package dev.kvorum.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.PutRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class ValuesTest {
  @Test
  void jsonValuesCompressToAboutAQuarter() throws IOException {
    assertThat(compressedShare(Values.JSON)).isBetween(0.2, 0.35);
  }

  @Test
  void randomValuesDoNotCompress() throws IOException {
    assertThat(compressedShare(Values.RANDOM)).isGreaterThan(0.95);
  }

  private static double compressedShare(Values values) throws IOException {
    Template put = Template.put(Keys.REGISTRY, 256, values);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(compressed)) {
      for (int i = 0; i < 1_000; i++) {
        put.setStamp(i);
        PutRequest.parseFrom(Arrays.copyOfRange(put.frame(), 5, put.frame().length)).getValue().writeTo(out);
      }
    }
    return compressed.size() / 256_000.0;
  }
}
