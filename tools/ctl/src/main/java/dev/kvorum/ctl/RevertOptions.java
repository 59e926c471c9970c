package dev.kvorum.ctl;

import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.env.NativeText;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// The flags that decide what `revert` writes.
///
/// @param to the revision whose values are restored
/// @param through the last revision to undo, [#FIRST_CHANGE] or [#NOW]
/// @param replacementLease for keys whose lease is gone: 0 for no lease, or null to skip these keys
/// @param match occurs in each key to revert, or null for all keys of the prefix
record RevertOptions(long to, long through, @Nullable Long replacementLease, @Nullable Pattern match) {
  static final long FIRST_CHANGE = 0;
  static final long NOW = -1;

  static RevertOptions of(Invocation call) throws ToolException {
    long to = UndoCommands.revision(call, "to");
    return new RevertOptions(to, parseThrough(call, to), parseLease(call), parseMatch(call));
  }

  boolean selects(Bytes key) {
    return match == null || match.matcher(NativeText.decode(key.toByteArray())).find();
  }

  private static @Nullable Pattern parseMatch(Invocation call) throws ToolException {
    try {
      return call.flags().isGiven("match") ? Pattern.compile(call.text("match")) : null;
    } catch (PatternSyntaxException e) {
      throw new ArgumentsException("--match must be a regular expression: " + e.getDescription());
    }
  }

  private static long parseThrough(Invocation call, long to) throws ToolException {
    if (!call.flags().isGiven("through")) {
      return FIRST_CHANGE;
    }
    if (call.text("through").equals("now")) {
      return NOW;
    }
    try {
      long through = GoText.number(call.text("through"), 0);
      if (through <= to) {
        throw new ArgumentsException("--through must be after --to");
      }
      return through;
    } catch (BadValueException e) {
      throw new ArgumentsException("--through must be a revision or \"now\"");
    }
  }

  private static @Nullable Long parseLease(Invocation call) throws ToolException {
    try {
      return call.flags().isGiven("replace-lease") ? GoText.number(call.text("replace-lease"), 16) : null;
    } catch (BadValueException e) {
      throw new ArgumentsException("--replace-lease must be a lease ID in hexadecimal, or 0");
    }
  }
}
