package dev.kvorum.daemon.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import dev.kvorum.daemon.systemd.Journal;
import dev.kvorum.env.FailureReason;
import dev.kvorum.node.log.LogFile;
import dev.kvorum.node.log.RotatingFile;
import dev.kvorum.server.MemberSettings;
import dev.kvorum.server.config.GoPath;
import dev.kvorum.server.config.Note;
import dev.kvorum.server.config.ServerConfig.LogRotation;
import dev.kvorum.server.config.ServerConfig.Logging;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.debug.LogLevel;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.logging.LogManager;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Sets up where log lines go. Called once, at the start of a process, by its `main`; a program that embeds the server
/// keeps its own logging.
public final class Logs {
  private static final String JOURNAL = "systemd/journal";
  private static final Logging FALLBACK =
      new Logging(List.of("default"), "info", false, false, LogRotation.NONE);

  private Logs() {}

  /// Opens the outputs and sends all lines there, the lines of libraries included.
  ///
  /// @throws ValueException when an output cannot be opened; lines then go to stderr
  public static void start(Logging logging) throws ValueException {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    context.setMaxCallerDataDepth(32);
    StandardStream stderr = new StandardStream(FileDescriptor.err);
    List<WritableByteChannel> outputs = List.of(stderr);
    String noJournal = null;
    try {
      // The configuration allows no other output beside the journal.
      outputs = logging.outputs().contains(JOURNAL) ? List.of(Journal.open(stderr)) : open(logging);
    } catch (IOException e) {
      noJournal = e.getMessage();
    } catch (ValueException e) {
      attach(context, FALLBACK, outputs);
      throw e;
    }
    attach(context, logging, outputs);
    quietLibraries(context, logging.level());
    if (noJournal != null) {
      logger().atWarn().addKeyValue("error", noJournal).log("can't find journal; logging to stderr");
    }
  }

  /// Below which lines are not written now.
  public static String level() {
    return LoggerFactory.getILoggerFactory() instanceof LoggerContext context
        ? context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).getLevel().toString().toLowerCase(Locale.ROOT)
        : "";
  }

  /// @param level one of [LogLevel#NAMES]
  /// @return false when the level is unknown, or the log belongs to an embedding program
  public static boolean setLevel(String level) {
    if (!LogLevel.NAMES.contains(level) || !(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return false;
    }
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(levelOf(level));
    return true;
  }

  /// Sends lines to stderr as JSON, for what is to be said before configuration is known or when it is refused.
  public static void startDefault() {
    try {
      start(FALLBACK);
    } catch (ValueException cannotHappen) {
      throw new IllegalStateException(cannotHappen);
    }
  }

  /// Logs the notes from reading the configuration.
  public static void write(List<Note> notes) {
    for (Note note : notes) {
      LoggingEventBuilder line =
          switch (note.level()) {
            case INFO -> logger().atInfo();
            case WARN -> logger().atWarn();
            case FATAL -> logger().atError().addMarker(LogMarkers.FATAL).addMarker(LogMarkers.NO_STACK);
          };
      for (int i = 0; i + 1 < note.fields().size(); i += 2) {
        line = line.addKeyValue(note.fields().get(i).toString(), note.fields().get(i + 1));
      }
      line.log(note.message());
    }
  }

  /// The last line of a process that could not start. It has a stack trace only for a bug, not for an I/O error.
  public static LoggingEventBuilder fatal(org.slf4j.Logger logger, Throwable failure) {
    LoggingEventBuilder line = logger.atError().addMarker(LogMarkers.FATAL);
    return failure instanceof IOException refusal && !logger.isDebugEnabled()
        ? line.addMarker(LogMarkers.NO_STACK).addKeyValue("error", FailureReason.sentence(refusal))
        : line.setCause(failure);
  }

  /// Logs a fatal line with the stack of `cause`, and ends the process at once.
  public static void die(org.slf4j.Logger logger, String what, Throwable cause) {
    logger.atError().addMarker(LogMarkers.FATAL).setCause(cause).log(what);
    stop();
    Runtime.getRuntime().halt(1);
  }

  /// Writes the pending lines that can be written at once, and closes the files. Later lines are lost.
  public static void stop() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.stop();
    } // else a signal came before there was any logging
  }

  private static org.slf4j.Logger logger() {
    return LoggerFactory.getLogger(Logs.class);
  }

  private static void attach(LoggerContext context, Logging logging, List<WritableByteChannel> outputs) {
    ch.qos.logback.classic.Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(levelOf(logging.level()));
    for (WritableByteChannel output : outputs) {
      Sampling sampling = new Sampling();
      sampling.start();
      ZapEncoder encoder = new ZapEncoder(logging.console(), TimeZone.getDefault());
      encoder.setContext(context);
      encoder.start();
      LineAppender appender = new LineAppender(context, encoder, output);
      if (logging.level().equals("panic") || logging.level().equals("fatal")) {
        AboveErrorFilter aboveError = new AboveErrorFilter(logging.level().equals("panic"));
        aboveError.start();
        appender.addFilter(aboveError);
      }
      appender.addFilter(sampling);
      appender.start();
      root.addAppender(appender);
    }
  }

  private static List<WritableByteChannel> open(Logging logging) throws ValueException {
    List<WritableByteChannel> outputs = new ArrayList<>();
    for (String output : logging.outputs()) {
      outputs.add(
          switch (output) {
            case "default", "stderr" -> new StandardStream(FileDescriptor.err);
            case "stdout" -> new StandardStream(FileDescriptor.out);
            default -> openFile(output, logging);
          });
    }
    return outputs.isEmpty() ? List.of(openFile("", logging)) : outputs;
  }

  /// As in etcd, only a log with rotation gets its missing directories.
  private static RotatingFile openRotating(Path file, Logging logging) throws IOException, ValueException {
    Path directory = file.getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    return new RotatingFile(file, MemberSettings.rotation(logging.rotation()), Clock.systemUTC());
  }

  private static WritableByteChannel openFile(String path, Logging logging) throws ValueException {
    String why;
    try {
      if (!path.isEmpty()) {
        return logging.rotate() ? openRotating(GoPath.ofLog(path), logging) : new LogFile(GoPath.ofLog(path));
      }
      why = "no such file or directory";
    } catch (NoSuchFileException e) {
      why = "no such file or directory";
    } catch (AccessDeniedException e) {
      why = "permission denied";
    } catch (IOException e) {
      why = Files.isDirectory(GoPath.ofLog(path)) ? "is a directory" : e.getMessage();
    }
    throw new ValueException("open sink \"" + path + "\": open " + path + ": " + why);
  }

  private static Level levelOf(String level) {
    return switch (level) {
      case "debug" -> Level.DEBUG;
      case "warn" -> Level.WARN;
      case "error", "panic", "fatal" -> Level.ERROR;
      default -> Level.INFO;
    };
  }

  /// Libraries log only at debug, and only through this log.
  private static void quietLibraries(LoggerContext context, String level) {
    boolean debug = level.equals("debug");
    // their own debug would write whole requests, secrets included
    for (String library : List.of("io.netty", "io.grpc")) {
      context.getLogger(library).setLevel(debug ? Level.WARN : Level.ERROR);
    }
    LogManager.getLogManager().reset();
    java.util.logging.Logger jul = java.util.logging.Logger.getLogger("");
    jul.setLevel(debug ? java.util.logging.Level.INFO : java.util.logging.Level.OFF);
    if (debug) {
      jul.addHandler(new JulBridge(LoggerFactory.getLogger(JulBridge.class)));
    }
    System.setOut(stray("stdout"));
    System.setErr(stray("stderr"));
    Thread.setDefaultUncaughtExceptionHandler(Logs::reportUncaught);
  }

  /// A process at its limit of threads ends, because it would drop connections and signals.
  private static void reportUncaught(Thread thread, Throwable error) {
    if (error instanceof OutOfMemoryError && String.valueOf(error.getMessage()).contains("native thread")) {
      die(logger(), "failed to start a thread", error);
    } else {
      logger().atError().setCause(error).addKeyValue("thread", thread.getName()).log("a thread died");
    }
  }

  private static PrintStream stray(String stream) {
    return new PrintStream(new StrayOutput(logger(), stream), true, StandardCharsets.UTF_8);
  }
}
