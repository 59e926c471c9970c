package dev.kvorum.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.testing.SeededTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class ObjectEncodingTest {
  private static final ObjectName NAME = new ObjectName(ObjectName.Kind.LOG, 2, 4, new Position(6, -1, 3, 1000), -2, 1);
  private static final String OLD_KEY = "ab".repeat(32);
  private static final String NEW_KEY = "A".repeat(43) + "=";

  @SeededTest
  void contentAroundTheEndOfAChunkSurvives(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    for (BackupKeys keys : List.of(BackupKeys.NONE, BackupKeys.parse(OLD_KEY))) {
      for (int length = Encryption.CHUNK_BYTES - 80; length < Encryption.CHUNK_BYTES; length++) {
        byte[] content = new byte[length];
        random.nextBytes(content);
        assertThat(decode(encode(content, keys), keys)).isEqualTo(content);
      }
      assertThat(decode(encode(new byte[0], keys), keys)).isEmpty();
    }
  }

  @SeededTest
  void compressionResumesAfterRandomBytesAndTheResultIsGzip(long seed) throws IOException {
    byte[] content = new byte[6 << 20];
    new SplittableRandom(seed).nextBytes(content);
    Arrays.fill(content, 100_000, 5 << 20, (byte) 'x');

    byte[] stored = encode(content, BackupKeys.NONE);

    assertThat(stored.length).isLessThan(content.length * 2 / 5);
    assertThat(Arrays.mismatch(decode(stored, BackupKeys.NONE), content)).isNegative();
    byte[] unzipped = new GZIPInputStream(new ByteArrayInputStream(stored)).readAllBytes();
    assertThat(Arrays.mismatch(unzipped, content)).isEqualTo(content.length);
  }

  @Test
  void everyInvertedByteAndEveryOtherLengthIsRefused() throws IOException {
    for (BackupKeys keys : List.of(BackupKeys.NONE, BackupKeys.parse(OLD_KEY))) {
      byte[] stored = encode("a secret value".getBytes(StandardCharsets.UTF_8), keys);
      for (int at = 0; at < stored.length; at++) {
        byte[] changed = stored.clone();
        changed[at] = (byte) ~changed[at];
        assertRefused(changed, keys);
        assertRefused(Arrays.copyOf(stored, at), keys);
      }
      assertRefused(Arrays.copyOf(stored, stored.length + 1), keys);
    }
  }

  @Test
  void theFirstKeyEncryptsAndEachKeyDecrypts() throws IOException {
    BackupKeys old = BackupKeys.parse(OLD_KEY);
    BackupKeys both = BackupKeys.parse("\uFEFF# keys\r\n " + NEW_KEY + " # new\r\n\r\n" + OLD_KEY);
    byte[] content = {1, 2, 3};

    assertThat(decode(encode(content, old), both)).isEqualTo(content);
    assertThat(decode(encode(content, both), BackupKeys.parse(NEW_KEY))).isEqualTo(content);
    assertThatThrownBy(() -> decode(encode(content, both), old)).isInstanceOf(WrongKeyException.class);
  }

  @Test
  void aKeyIsTakenInItsUsualSpellings() throws IOException {
    byte[] key = HexFormat.of().parseHex("fb".repeat(32));
    String base64 = Base64.getEncoder().encodeToString(key);
    String forUrls = Base64.getUrlEncoder().encodeToString(key);
    for (String text : List.of("FB".repeat(32), "0x" + "fb".repeat(32), '"' + base64 + '"', forUrls)) {
      for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
        byte[] file = ("\uFEFF" + text + "\r\n").getBytes(charset);
        assertThat(BackupKeys.read(Path.of("key"), path -> new ByteArrayInputStream(file)).all()).containsExactly(key);
      }
    }
  }

  @Test
  void aKeyOfAnotherLengthIsRefusedWithItsLength() {
    assertThatThrownBy(() -> BackupKeys.parse("ab".repeat(16))).hasMessageContaining("32 hexadecimal digits, not 64");
    assertThatThrownBy(() -> BackupKeys.parse("z".repeat(22) + "==")).hasMessageContaining("it has 16 bytes");
    assertThatThrownBy(() -> BackupKeys.parse("\0\1\2")).hasMessageContaining("it is not text");
  }

  @Test
  void aPasswordIsNoKeyAndIsNotShown() {
    assertThatThrownBy(() -> BackupKeys.parse("\nopen sesame"))
        .hasMessageStartingWith("line 2 is not 32 bytes")
        .hasMessageNotContaining("sesame");
    assertThatThrownBy(() -> BackupKeys.parse("# none")).hasMessageStartingWith("it holds no key");
  }

  @Test
  void onlyTheExactTextOfANameParses() {
    assertThat(ObjectName.parse(NAME.toString())).isEqualTo(NAME);
    assertThat(ObjectName.parse(NAME + ".upload")).isNull();
    assertThat(ObjectName.parse(NAME.toString().replace("-r3", "-r" + "9".repeat(20)))).isNull();
  }

  private static void assertRefused(byte[] stored, BackupKeys keys) {
    assertThatThrownBy(() -> decode(stored, keys))
        .isInstanceOfAny(DamagedObjectException.class, WrongKeyException.class);
  }

  private static byte[] encode(byte[] content, BackupKeys keys) throws IOException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    ObjectEncoder.encode(NAME, out -> out.write(content), keys, new SplittableRandom(1), stored);
    return stored.toByteArray();
  }

  private static byte[] decode(byte[] stored, BackupKeys keys) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    ObjectDecoder.decode(NAME, new ByteArrayInputStream(stored), keys, content);
    return content.toByteArray();
  }
}
