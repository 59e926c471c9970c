package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.util.Arrays;
import java.util.List;

/// Which keys a request is about, as etcd's requests say it: one key when `end` is empty, all from `key` on when it is
/// a single zero.
record KeyRange(byte[] key, byte[] end) {
  private static final byte[] ZERO = {0};
  private static final byte[] NONE = {};

  /// By the words and the flags `--prefix` and `--from-key` of a call, whose one key may be empty then: for all keys.
  static KeyRange of(Invocation call) throws ToolException {
    boolean isPrefix = call.truth("prefix");
    boolean isOpen = call.truth("from-key");
    if (call.words().size() > 1 && (isPrefix || isOpen)) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS,
          "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
    }
    if (isOpen) {
      byte[] key = NativeText.encode(call.words().getFirst());
      return new KeyRange(key.length == 0 ? ZERO : key, ZERO);
    }
    return of(call.words(), isPrefix);
  }

  /// @param keys one, or two for the range between them
  static KeyRange of(List<String> keys, boolean isPrefix) {
    byte[] key = NativeText.encode(keys.getFirst());
    return isPrefix ? prefix(key) : new KeyRange(key, keys.size() == 2 ? NativeText.encode(keys.get(1)) : NONE);
  }

  static void requireOneWay(Invocation call) throws ToolException {
    if (call.truth("prefix") && call.truth("from-key")) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "`--prefix` and `--from-key` cannot be set at the same time, choose one");
    }
  }

  static KeyRange prefix(byte[] key) {
    return key.length == 0 ? new KeyRange(ZERO, ZERO) : new KeyRange(key, endOfPrefix(key));
  }

  /// The first key behind all that begin with `prefix`; a single zero when there is none.
  private static byte[] endOfPrefix(byte[] prefix) {
    for (int last = prefix.length - 1; last >= 0; last--) {
      if (prefix[last] != -1) {
        byte[] end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
      }
    }
    return ZERO;
  }
}
