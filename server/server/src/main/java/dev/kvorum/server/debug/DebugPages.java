package dev.kvorum.server.debug;

import dev.kvorum.member.Member;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpQuery;
import dev.kvorum.server.net.EventLoops;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pages below `/debug/`.
///
/// `vars` is always served, as in etcd. `--enable-pprof` adds the JVM's profiles, in the JVM's formats, at Go's pprof
/// paths, and `log-level`, which changes the level at run time.
public final class DebugPages implements HttpHandler {
  /// The system property in which the process `etcd` names its main class. The pages show the words that follow this
  /// name on the JVM's command line. They show nothing of the command line of a program that embeds a server.
  public static final String MAIN_CLASS_PROPERTY = "kvorum.main.class";

  private static final Logger LOG = LoggerFactory.getLogger(DebugPages.class);
  private static final String PROFILES = "/debug/pprof/";
  private static final long SECONDS_MAX = 600;

  private static final String INDEX =
      """
      /debug/pprof/

      profile?seconds=30  a flight recording with samples of what runs, for `jfr` or JDK Mission Control
      trace?seconds=1     the same with fewer samples
      goroutine           what each thread is doing
      heap                what the heap holds, by class
      cmdline             how this process was started

      /debug/log-level    the log's level; POST /debug/log-level?level=debug changes it
      """;

  private final Supplier<HttpAnswer> variables;
  private final boolean profiles;

  private DebugPages(Supplier<HttpAnswer> variables, boolean profiles) {
    this.variables = variables;
    this.profiles = profiles;
  }

  /// @param profiles whether more than `vars` is shown
  public static DebugPages ofMember(Member member, boolean profiles) {
    return new DebugPages(
        () -> HttpAnswer.of(200, "application/json; charset=utf-8", Variables.json(member)), profiles);
  }

  /// A proxy has no `vars`.
  public static DebugPages ofProxy(boolean profiles) {
    return new DebugPages(HttpAnswer::notFound, profiles);
  }

  @Override
  public void handle(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    if (query.path().equals("/debug/vars")) {
      exchange.answer(get(query, variables::get));
    } else if (!profiles) {
      exchange.answer(HttpAnswer.notFound());
    } else if (query.path().equals("/debug/log-level")) {
      exchange.answer(logLevel(query));
    } else {
      profile(exchange, query);
    }
  }

  /// An answer that may take a moment to make.
  @FunctionalInterface
  private interface Page {
    HttpAnswer make() throws JMException;
  }

  private static HttpAnswer get(HttpQuery query, Page page) {
    if (!query.isGet()) {
      return HttpAnswer.methodNotAllowed("GET");
    }
    try {
      return page.make();
    } catch (JMException e) {
      return HttpAnswer.error(500, "the JVM does not say: " + e.getMessage());
    }
  }

  private void profile(HttpExchange exchange, HttpQuery query) {
    switch (query.path()) {
      case PROFILES -> exchange.answer(get(query, () -> HttpAnswer.plain(200, INDEX)));
      case PROFILES + "cmdline" ->
          exchange.answer(get(query, () -> HttpAnswer.plain(200, Variables.commandLine() + "\n")));
      case PROFILES + "goroutine" -> apart(exchange, () -> HttpAnswer.plain(200, ask("threadPrint")));
      case PROFILES + "heap" -> apart(exchange, () -> HttpAnswer.plain(200, ask("gcClassHistogram")));
      case PROFILES + "profile" -> recorded(exchange, "profile", 30);
      case PROFILES + "trace" -> recorded(exchange, "default", 1);
      default -> exchange.answer(HttpAnswer.notFound());
    }
  }

  /// Renders the page on its own thread, so that it does not block the connection's loop.
  private static void apart(HttpExchange exchange, Page page) {
    HttpQuery query = exchange.query();
    EventLoops.startBlocking(query.home(), "debug-page", () -> exchange.answer(get(query, page)));
  }

  /// As `jcmd` would.
  private static String ask(String command) throws JMException {
    Object answer =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                command,
                new Object[] {new String[0]},
                new String[] {String[].class.getName()});
    return String.valueOf(answer);
  }

  private static void recorded(HttpExchange exchange, String settings, long usualSeconds) {
    List<String> given = exchange.query().all("seconds");
    long seconds;
    try {
      seconds = given.isEmpty() ? usualSeconds : Long.parseLong(given.getFirst());
    } catch (NumberFormatException e) {
      seconds = 0;
    }
    if (seconds < 1 || seconds > SECONDS_MAX) {
      exchange.answer(HttpAnswer.error(400, "seconds must be a number from 1 to " + SECONDS_MAX));
      return;
    }
    FlightRecording recording = new FlightRecording(settings, seconds);
    exchange.whenClosed(recording::giveUp);
    apart(exchange, () -> taken(recording));
  }

  private static HttpAnswer taken(FlightRecording recording) {
    try {
      byte[] bytes = recording.take();
      return bytes == null
          ? HttpAnswer.error(503, "another recording is under way")
          : HttpAnswer.of(200, "application/octet-stream", bytes)
              .with("Content-Disposition", "attachment; filename=\"profile.jfr\"");
    } catch (IOException e) {
      return HttpAnswer.error(500, "could not record: " + e.getMessage());
    } catch (InterruptedException e) {
      return HttpAnswer.error(503, "stopped");
    }
  }

  private static HttpAnswer logLevel(HttpQuery query) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LogLevel log)) {
      return HttpAnswer.error(501, "the program that embeds this server controls the log level");
    }
    if (query.isGet()) {
      return HttpAnswer.plain(200, log.level() + "\n");
    }
    if (!query.method().equals("POST")) {
      return HttpAnswer.methodNotAllowed("GET, POST");
    }
    String wanted = query.all("level").isEmpty() ? "" : query.all("level").getFirst();
    String before = log.level();
    if (!log.setLevel(wanted)) {
      return HttpAnswer.error(400, "level must be one of " + String.join(", ", LogLevel.NAMES));
    }
    LOG.atWarn().addKeyValue("from", before).addKeyValue("to", wanted).log("the log's level was changed");
    return HttpAnswer.plain(200, wanted + "\n");
  }
}
