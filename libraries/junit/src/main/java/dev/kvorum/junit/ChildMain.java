package dev.kvorum.junit;

import dev.kvorum.junit.ChildMessage.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// The program of the child JVM. It runs embedded clusters for the requests on its standard input, and exits at the end
/// of that input. The input ends however the test JVM ends. All data is in memory, so nothing remains.
final class ChildMain {
  private final PrintStream replies;
  private final Map<String, Backend> clusters = new ConcurrentHashMap<>();

  private ChildMain(PrintStream replies) {
    this.replies = replies;
  }

  public static void main(String[] arguments) throws IOException {
    ChildMain child = new ChildMain(System.out);
    System.setOut(System.err);
    child.forwardLogs();
    ExecutorService threads = Executors.newCachedThreadPool();
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        ChildMessage.parse(line).ifPresent(request -> threads.execute(() -> child.answer(request)));
      }
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private void answer(ChildMessage request) {
    try {
      send(request.id(), Kind.DONE, run(request));
    } catch (RuntimeException | Error e) {
      send(request.id(), Kind.FAILED, List.of(e.getClass().getName(), String.valueOf(e.getMessage()), stackTrace(e)));
    }
  }

  private List<String> run(ChildMessage request) {
    List<String> values = request.values();
    String number = values.get(0);
    if (request.kind() == Kind.START) {
      ClusterSpec spec = ClusterSpec.of(Integer.parseInt(values.get(1)), values.subList(2, values.size()), false);
      Backend started = EmbeddedBackend.start(spec);
      clusters.put(number, started);
      return started.memberNames();
    }
    Backend cluster = request.kind() == Kind.CLOSE ? clusters.remove(number) : clusters.get(number);
    if (cluster == null) {
      throw new IllegalStateException("the cluster is closed");
    }
    Object result = "";
    switch (request.kind()) {
      case ID -> result = cluster.id(values.get(1));
      case ENDPOINT -> result = cluster.endpoint(values.get(1));
      case IS_RUNNING -> result = cluster.isRunning(values.get(1));
      case IS_LEADER -> result = cluster.isLeader(values.get(1));
      case APPLY -> cluster.apply(values.get(1), MemberAction.valueOf(values.get(2)));
      case SLOW_DISK -> cluster.slowDisk(values.get(1), Duration.parse(values.get(2)));
      case AWAIT_LEADER -> result = cluster.awaitLeader();
      case COMPACT -> result = cluster.compact();
      case CLOSE -> cluster.close();
      case START, DONE, FAILED, LOG -> throw new IllegalStateException("unexpected message: " + request);
    }
    return List.of(result.toString());
  }

  private void send(long id, Kind kind, List<String> values) {
    replies.println(new ChildMessage(id, kind, values).toLine());
    replies.flush();
  }

  /// This JVM has no SLF4J, so the members log to `java.util.logging`. The test JVM filters the lines by its levels.
  private void forwardLogs() {
    LogManager.getLogManager().reset();
    Logger root = Logger.getLogger("");
    root.setLevel(Level.FINE);
    root.addHandler(
        new Handler() {
          @Override
          public void publish(LogRecord record) {
            String logger = String.valueOf(record.getLoggerName());
            String cause = record.getThrown() == null ? "" : "\n" + stackTrace(record.getThrown());
            if (logger.startsWith("dev.kvorum")) {
              send(0, Kind.LOG, List.of(logger, systemLevel(record.getLevel()).name(), record.getMessage() + cause));
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        });
  }

  private static System.Logger.Level systemLevel(Level level) {
    for (System.Logger.Level each :
        List.of(System.Logger.Level.ERROR, System.Logger.Level.WARNING, System.Logger.Level.INFO)) {
      if (level.intValue() >= each.getSeverity()) {
        return each;
      }
    }
    return System.Logger.Level.DEBUG;
  }

  private static String stackTrace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString().strip();
  }
}
