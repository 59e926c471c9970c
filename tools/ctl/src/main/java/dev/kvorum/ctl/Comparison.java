package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.util.List;

/// A condition of a transaction as one types it, such as `mod("key1") > "0"`.
final class Comparison {
  private static final List<String> OPERATORS = List.of("=", ">", "<", "!=");

  private final String line;
  private int at;
  private String key = "";
  private String operator = "";
  private String value = "";

  private Comparison(String line) {
    this.line = line;
  }

  /// @return a `Compare`
  static byte[] parse(String line) throws ToolException {
    return new Comparison(line).parse();
  }

  private byte[] parse() throws ToolException {
    int parenthesis = line.indexOf('(');
    if (parenthesis < 0) {
      throw malformed("");
    }
    String target = line.substring(0, parenthesis);
    at = parenthesis + 1;
    if (!readParts()) {
      throw malformed(
          "; got " + target + "(" + GoText.quote(key) + ") " + operator + " " + GoText.quote(value));
    }
    int result = OPERATORS.indexOf(operator);
    if (result < 0) {
      throw malformed(" (unknown operator " + operator + ")");
    }
    return switch (target) {
      case "ver", "version" -> encode(result, Pb.Compare.CompareTarget.VERSION, Pb.Compare.VERSION, number(10));
      case "c", "create" -> encode(result, Pb.Compare.CompareTarget.CREATE, Pb.Compare.CREATE_REVISION, number(10));
      case "m", "mod" -> encode(result, Pb.Compare.CompareTarget.MOD, Pb.Compare.MOD_REVISION, number(10));
      case "lease" -> encode(result, Pb.Compare.CompareTarget.LEASE, Pb.Compare.LEASE, number(16));
      case "val", "value" -> {
        ProtoWriter compare = begin(result, Pb.Compare.CompareTarget.VALUE);
        byte[] bytes = NativeText.encode(value);
        compare.bytesAlways(Pb.Compare.VALUE, bytes, 0, bytes.length);
        yield compare.toByteArray();
      }
      default -> throw malformed(" (unknown target " + target + ")");
    };
  }

  /// What follows the parenthesis. @return whether all of it is there
  private boolean readParts() {
    try {
      key = quoted();
      if (at == line.length() || line.charAt(at++) != ')' || !skipSpaces()) {
        return false;
      }
      int start = at;
      while (at < line.length() && !QuotedWords.isSpace(line.charAt(at))) {
        at++;
      }
      operator = line.substring(start, at);
      if (!skipSpaces()) {
        return false;
      }
      value = quoted();
      return true;
    } catch (BadValueException e) {
      return false;
    }
  }

  private String quoted() throws BadValueException {
    skipSpaces();
    int start = at;
    char quote = at < line.length() ? line.charAt(at) : 0;
    int end = quote == '"' ? QuotedWords.endOfEscaped(line, at) : quote == '`' ? line.indexOf('`', at + 1) + 1 : 0;
    if (end == 0) {
      throw new BadValueException("expected quoted string");
    }
    at = end;
    return GoText.unquote(line.substring(start, end));
  }

  /// @return whether there were any
  private boolean skipSpaces() {
    int start = at;
    while (at < line.length() && QuotedWords.isSpace(line.charAt(at))) {
      at++;
    }
    return at > start;
  }

  private long number(int base) throws ToolException {
    try {
      return GoText.number(value, base);
    } catch (BadValueException e) {
      throw new ToolException(ExitStatus.INVALID_INPUT, "invalid txn compare request: " + line);
    }
  }

  private byte[] encode(int result, int target, int field, long number) {
    ProtoWriter compare = begin(result, target);
    compare.numberAlways(field, number);
    return compare.toByteArray();
  }

  private ProtoWriter begin(int result, int target) {
    ProtoWriter compare = new ProtoWriter(64);
    compare.number(Pb.Compare.RESULT, result);
    compare.number(Pb.Compare.TARGET, target);
    compare.bytes(Pb.Compare.KEY, NativeText.encode(key));
    return compare;
  }

  private ToolException malformed(String detail) {
    return new ToolException(ExitStatus.INVALID_INPUT, "malformed comparison: " + line + detail);
  }
}
