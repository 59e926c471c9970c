package dev.kvorum.env.log;

/// Where in the code a line of the log was written, as zap has it.
public final class CallSite {
  private CallSite() {}

  /// `member/RaftLoop.java:120`: the last part of the package, the file, the line.
  public static String text(StackTraceElement frame) {
    String type = frame.getClassName();
    int classAt = type.lastIndexOf('.');
    String packageName = classAt < 0 ? "" : type.substring(0, classAt);
    String directory = packageName.substring(packageName.lastIndexOf('.') + 1);
    String file = frame.getFileName() == null ? type.substring(classAt + 1) : frame.getFileName();
    return directory + "/" + file + ":" + frame.getLineNumber();
  }
}
