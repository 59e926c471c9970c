package dev.kvorum.testing;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/// Summarizes the JUnit XML files of a run, from Maven and from Go: each skipped test with its reason, each failed
/// test, and as the last line `N passed, N failed, N skipped`.
///
/// Usage: `Report SINCE DIRECTORY [LIST]`. It reads the files `TEST-*.xml` below `DIRECTORY` that were written after
/// `SINCE`, in milliseconds of the epoch. The file `LIST` receives the result, seconds and name of every test. The exit
/// status is 0 only if tests ran and all of them passed. Only the tests that need the reference folder may be
/// skipped.
public final class Report {
  /// The system property that is `true` after a build that failed.
  static final String BUILD_FAILED = "kvorum.buildFailed";

  /// The reason for a skip in `ReferenceFolder`.
  static final String NEEDS_REFERENCE = "needs etcd's Raft scripts or reference tables: KVORUM_REFERENCE is not set";

  /// What a [SeededTest] prints.
  private static final Pattern SEED = Pattern.compile("-Dkvorum[.]seed=-?\\d+");

  /// The message of `harness.LongTier` in the Go tests.
  private static final String LONG_TIER = "belongs to the long tier";

  /// Reaches `MODULE/target/surefire-reports/FILE` from the top of the repository.
  private static final int DEPTH_MAX = 5;

  private static final int REASON_CHARS_MAX = 300;

  private enum Outcome {
    PASSED,
    FAILED,
    SKIPPED,
    OTHER_TIER
  }

  private record Result(String name, Outcome outcome, String seconds, String reason) {}

  private final List<Result> results = new ArrayList<>();

  private Report() {}

  public static void main(String[] arguments) throws IOException {
    Report report = read(Path.of(arguments[1]), Instant.ofEpochMilli(Long.parseLong(arguments[0])));
    if (Boolean.getBoolean(BUILD_FAILED)) {
      report.buildFailed();
    }
    if (arguments.length > 2) {
      Files.write(Path.of(arguments[2]), report.list());
    }
    report.print(System.out);
    System.exit(report.passes() ? 0 : 1);
  }

  static Report read(Path directory, Instant since) throws IOException {
    Report report = new Report();
    try (Stream<Path> files = Files.find(directory, DEPTH_MAX, (path, attributes) -> isReport(path))) {
      for (Path file : files.sorted().toList()) {
        if (Files.getLastModifiedTime(file).toInstant().isAfter(since)) {
          report.add(file);
        }
      }
    }
    return report;
  }

  private static boolean isReport(Path path) {
    return String.valueOf(path.getFileName()).matches("TEST-.*\\.xml");
  }

  private void add(Path file) throws IOException {
    try {
      DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      parser.setErrorHandler(new DefaultHandler()); // throws without printing
      NodeList tests = parser.parse(file.toFile()).getElementsByTagName("testcase");
      for (int i = 0; i < tests.getLength(); i++) {
        results.add(result((Element) tests.item(i)));
      }
    } catch (SAXException | ParserConfigurationException e) {
      results.add(new Result(file.toString(), Outcome.FAILED, "0", "this report cannot be read: " + e));
    }
  }

  /// A build that fails although no test did counts as one failed test: a compile error, or a test JVM that crashed.
  void buildFailed() {
    if (count(Outcome.FAILED) == 0) {
      results.add(new Result("build", Outcome.FAILED, "0", "see Maven's errors above"));
    }
  }

  private static Result result(Element test) {
    String name = test.getAttribute("classname") + "." + test.getAttribute("name");
    String seconds = test.getAttribute("time");
    for (String kind : List.of("failure", "error")) {
      if (test.getElementsByTagName(kind).item(0) instanceof Element failure) {
        Matcher seed = SEED.matcher(test.getTextContent());
        return new Result(seed.find() ? name + " " + seed.group() : name, Outcome.FAILED, seconds, reason(failure));
      }
    }
    if (test.getElementsByTagName("skipped").item(0) instanceof Element skip) {
      String reason = reason(skip);
      return new Result(name, reason.endsWith(LONG_TIER) ? Outcome.OTHER_TIER : Outcome.SKIPPED, seconds, reason);
    }
    return new Result(name, Outcome.PASSED, seconds, "");
  }

  /// The message on one line, without Go's status lines and Java's stack trace.
  private static String reason(Element element) {
    String message = element.getAttribute("message");
    String text = message.isBlank() || message.equals("Failed") ? element.getTextContent() : message;
    String reason =
        text.replaceAll("(?m)^\\s*(=== |--- |at \\S+\\().*$", "")
            .replace("org.opentest4j.TestAbortedException: ", "")
            .replaceAll("\\s+", " ")
            .strip();
    return reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX) + "...";
  }

  List<String> list() {
    return results.stream().map(result -> result.outcome() + "\t" + result.seconds() + "\t" + result.name()).toList();
  }

  void print(PrintStream out) {
    for (Outcome outcome : List.of(Outcome.SKIPPED, Outcome.FAILED)) {
      with(outcome).forEach(result -> out.println(outcome + " " + result.name() + ": " + result.reason()));
    }
    if (results.isEmpty()) {
      out.println("No test ran.");
    }
    out.printf(
        "%s passed, %s failed, %s skipped%n", count(Outcome.PASSED), count(Outcome.FAILED), count(Outcome.SKIPPED));
  }

  boolean passes() {
    List<Result> skipped = with(Outcome.SKIPPED).toList();
    return count(Outcome.PASSED) + skipped.size() > 0
        && count(Outcome.FAILED) == 0
        && skipped.stream().allMatch(result -> result.reason().endsWith(NEEDS_REFERENCE));
  }

  private long count(Outcome outcome) {
    return with(outcome).count();
  }

  private Stream<Result> with(Outcome outcome) {
    return results.stream().filter(result -> result.outcome() == outcome);
  }
}
