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
/// @param to the point whose values are restored
/// @param through the last point to undo. Null for the first change after `to`, unless `undoesAll`
/// @param undoesAll whether to undo all changes after `to`
/// @param replacementLease for keys whose lease is gone: 0 for no lease, or null to skip these keys
/// @param match occurs in each key to revert, or null for all keys of the prefix
record RevertOptions(
    HistoryPoint to, @Nullable HistoryPoint through, boolean undoesAll, @Nullable Long replacementLease,
    @Nullable Pattern match) {
  static RevertOptions of(Invocation call) throws ToolException {
    HistoryPoint to = HistoryPoint.required(call, "to");
    boolean undoesAll =
        call.flags().isGiven("through") ? call.text("through").equals("now") : call.flags().isGiven("since");
    HistoryPoint through = undoesAll ? null : HistoryPoint.of(call, "through");
    if (HistoryPoint.isAbove(to, through, 0)) {
      throw new ArgumentsException("--through must be after --to");
    }
    return new RevertOptions(to, through, undoesAll, parseLease(call), parseMatch(call));
  }

  boolean undoesFirstChange() {
    return through == null && !undoesAll;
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

  private static @Nullable Long parseLease(Invocation call) throws ToolException {
    try {
      return call.flags().isGiven("replace-lease") ? GoText.number(call.text("replace-lease"), 16) : null;
    } catch (BadValueException e) {
      throw new ArgumentsException("--replace-lease must be a lease ID in hexadecimal, or 0");
    }
  }
}
