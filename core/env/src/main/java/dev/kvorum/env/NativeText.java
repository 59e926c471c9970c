package dev.kvorum.env;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Text as the operating system has it, which is bytes: words of a command line, environment variables, names of files.
///
/// They need not be UTF-8. A directory may have been named in Latin-1, and the JVM puts U+FFFD for what it cannot read:
/// a path made of such text leads elsewhere. Here each byte that is no UTF-8 becomes a character of its own, U+DC80 to
/// U+DCFF, which no text in UTF-8 can hold, and that byte again in a [#path]. (PEP 383 does so for Python.) What is not
/// a path goes through [#printable] before it is stored or sent.
///
/// A [Path] keeps the bytes that it was made of, and hands them on to paths below it. Its text does not: no path may be
/// made of the `toString` of another.
///
/// Windows has text instead of bytes, and the JVM's reading of it is used as it is.
public final class NativeText {
  private static final char UNREADABLE = '\uFFFD';
  private static final char BYTE_0 = '\uDC00';
  private static final int ASCII_MAX = 0x7F;
  private static final Path PROCESS = Path.of("/proc/self");

  /// Whether the JVM reads the system's bytes as UTF-8, which the locale decides.
  private static final boolean IS_UTF_8 = "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

  private NativeText() {}

  /// The words behind the main class, which the JVM has read as `words`.
  public static List<String> words(String... words) {
    List<String> read = List.of(words);
    if (areWhole(read)) {
      return read;
    }
    List<String> all = commandLine();
    return all.size() < words.length ? read : all.subList(all.size() - words.length, all.size());
  }

  /// All words that this process was started with, the JVM's too. [ProcessHandle] gives up at 4 KiB.
  public static List<String> commandLine() {
    return entries("cmdline");
  }

  /// The environment of this process.
  public static Map<String, String> variables() {
    Map<String, String> read = System.getenv();
    if (areWhole(read.values())) {
      return read;
    }
    Map<String, String> variables = new HashMap<>(read);
    for (String entry : entries("environ")) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        variables.put(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return variables;
  }

  private static boolean areWhole(Collection<String> texts) {
    for (String text : texts) {
      if (!isWhole(text)) {
        return false;
      }
    }
    return IS_UTF_8;
  }

  private static boolean isWhole(String text) {
    return text.indexOf(UNREADABLE) < 0;
  }

  /// What one of this process' files under `/proc` lists; nothing where there are none.
  private static List<String> entries(String file) {
    List<String> entries = new ArrayList<>();
    if (Platform.IS_WINDOWS) {
      return entries; // any user may create `\proc` there
    }
    try {
      byte[] all = Files.readAllBytes(PROCESS.resolve(file));
      int start = 0;
      for (int i = 0; i < all.length; i++) {
        if (all[i] == 0) {
          entries.add(decode(ByteBuffer.wrap(all, start, i - start)));
          start = i + 1;
        }
      }
    } catch (IOException notLinux) {
      // the JVM's reading is all there is
    }
    return entries;
  }

  /// Text that holds these very bytes, whatever they are; [#encode] gives them back.
  public static String decode(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return isWhole(text) ? text : decode(ByteBuffer.wrap(bytes));
  }

  static String decode(ByteBuffer bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    CharBuffer text = CharBuffer.allocate(bytes.remaining());
    while (true) {
      CoderResult result = decoder.decode(bytes, text, true);
      if (result.isUnderflow()) {
        return text.flip().toString();
      }
      for (int i = 0; i < result.length(); i++) {
        text.put((char) (BYTE_0 + (bytes.get() & 0xFF)));
      }
    }
  }

  /// `text` for logs and protocols, with U+FFFD for each byte that is not UTF-8.
  public static String printable(String text) {
    StringBuilder printable = null;
    for (int i = 0; i < text.length(); i++) {
      if (isByte(text, i)) {
        printable = printable == null ? new StringBuilder(text) : printable;
        printable.setCharAt(i, UNREADABLE);
      }
    }
    return printable == null ? text : printable.toString();
  }

  private static boolean holdsBytes(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isByte(text, i)) {
        return true;
      }
    }
    return false;
  }

  /// Whether the character there stands for a byte, and is not the second half of one beyond U+FFFF.
  private static boolean isByte(String text, int at) {
    char c = text.charAt(at);
    return c > BYTE_0 + ASCII_MAX && c <= BYTE_0 + 0xFF && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
  }

  /// The path of these very bytes, in whatever locale the JVM runs. `..` is left to the system.
  ///
  /// @throws IllegalArgumentException when `text` holds a zero, which no name can
  public static Path path(String text) {
    Path path = name(text);
    String removed = removedWorkingDirectory();
    if (removed != null) {
      return resolveInRemoved(Path.of(removed), path);
    }
    return path.isAbsolute() || isWorkingDirectoryKnown() ? path : workingDirectory().resolve(path);
  }

  /// As [#path], for a name within a directory.
  public static Path name(String text) {
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("a zero in a file's name");
    }
    return isAscii(text) || Platform.IS_WINDOWS ? Path.of(text) : ofBytes(encode(text));
  }

  /// What [#name] makes that path of.
  public static String text(Path path) {
    return decode(ByteBuffer.wrap(bytes(path)));
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > ASCII_MAX) {
        return false;
      }
    }
    return true;
  }

  /// The JVM resolves relative paths by itself where it cannot read the name of its directory, and misses it.
  private static boolean isWorkingDirectoryKnown() {
    String directory = System.getProperty("user.dir", "");
    return IS_UTF_8 || Platform.IS_WINDOWS ? isWhole(directory) : isAscii(directory) && directory.indexOf('?') < 0;
  }

  /// The path by which the launcher passes a working directory that was removed; null if the directory exists. The
  /// JVM itself then runs in another directory.
  public static @Nullable String removedWorkingDirectory() {
    String directory = System.getProperty("user.dir", "");
    return directory.startsWith("/proc/self/fd/") ? directory : null;
  }

  /// A removed directory is empty, but `..` still leads to its parent. That parent gets its own name, because callers
  /// normalize paths and sync the directories above a file.
  private static Path resolveInRemoved(Path link, Path path) {
    if (!path.startsWith("..")) {
      return link.resolve(path);
    }
    try {
      int names = path.getNameCount();
      return Files.readSymbolicLink(link).resolveSibling(names == 1 ? Path.of(".") : path.subpath(1, names));
    } catch (IOException e) {
      return link.resolve(path);
    }
  }

  private static Path workingDirectory() {
    Path link = PROCESS.resolve("cwd");
    try {
      return link.toRealPath();
    } catch (IOException removed) {
      return link;
    }
  }

  /// The bytes that the system has for `text`: UTF-8, and those that are none as they were.
  public static byte[] encode(String text) {
    if (!holdsBytes(text)) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length() * 2);
    for (int i = 0; i < text.length(); i++) {
      if (isByte(text, i)) {
        bytes.write(text.charAt(i) - BYTE_0);
      } else {
        int character = text.codePointAt(i);
        bytes.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
        i += Character.charCount(character) - 1;
      }
    }
    return bytes.toByteArray();
  }

  /// A URI is the one form of a path that the JDK takes byte by byte.
  private static Path ofBytes(byte[] bytes) {
    StringBuilder uri = new StringBuilder("file:///");
    for (byte b : bytes) {
      if (b == '/') {
        uri.append('/');
      } else {
        HexFormat.of().toHexDigits(uri.append('%'), b);
      }
    }
    Path path = Path.of(URI.create(uri.toString()));
    return bytes[0] == '/' ? path : path.subpath(0, path.getNameCount());
  }

  /// What the system calls `path`, without a zero behind it.
  public static byte[] bytes(Path path) {
    String text = path.toString();
    if (isAscii(text) || Platform.IS_WINDOWS || (IS_UTF_8 && isWhole(text))) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    // absolute, and with a slash at the end if a directory is there
    String uri = path.toUri().getRawPath().replaceFirst("(?<=.)/$", "");
    int start = 0;
    if (!path.isAbsolute()) {
      start = uri.length() + 1;
      for (int i = 0; i < path.getNameCount(); i++) {
        start = uri.lastIndexOf('/', start - 2) + 1;
      }
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(uri.length());
    for (int i = start; i < uri.length(); i++) {
      if (uri.charAt(i) == '%') {
        bytes.write(HexFormat.fromHexDigits(uri, i + 1, i + 3));
        i += 2;
      } else {
        bytes.write(uri.charAt(i));
      }
    }
    return bytes.toByteArray();
  }
}
