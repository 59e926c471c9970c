package dev.kvorum.server.config;

import dev.kvorum.env.GoDuration;
import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import java.math.BigInteger;
import java.util.List;

/// Warns of values that etcd takes, and so do we, though hardly as they were meant: a name with the quotes that a tool
/// left around it, `010` for 8, `5` for five nanoseconds.
final class SuspiciousValues {
  private static final long DURATION_NANOS_MIN = 1_000_000;

  private SuspiciousValues() {}

  static void warn(ConfigValues values, List<Note> notes) {
    for (Flag flag : FlagTable.SERVER.all()) {
      Given said = values.given(flag.name());
      if (said == null || flag.isHidden() || !DependentFlags.isOn(flag, values)) {
        continue;
      }
      String doubt =
          switch (flag.type()) {
            case STRING ->
                flag.words().isEmpty()
                    ? doubtOfText(said.text(), false)
                    : doubtOfWord(flag, values.text(flag.name()));
            case SET, LIST -> doubtOfText(said.text(), true);
            case INT, INT64, UINT, UINT32, UINT64 -> doubtOfNumber(said.text(), values.number(flag.name()));
            case DURATION -> doubtOfDuration(said, values.number(flag.name()));
            case SIZE ->
                said.text().matches(".*[a-zA-Z].*") ? "" : doubtOfNumber(said.text(), values.number(flag.name()));
            case DURATION_WITH_DAYS -> doubtOfBareNumber(said, values.number(flag.name()));
            default -> "";
          };
      if (!doubt.isEmpty()) {
        notes.add(
            Note.warn(
                "a setting may not say what was meant",
                "setting", ConfigValues.called(flag, said),
                "value", GoText.shortened(Secrets.hideIn(flag, said.text())),
                "taken-as", doubt));
      }
    }
  }

  /// An unknown word is accepted and means the default.
  private static String doubtOfWord(Flag flag, String word) {
    return word.isEmpty() || flag.words().contains(word) ? "" : flag.defaultText();
  }

  private static String doubtOfText(String text, boolean list) {
    int from = 0;
    for (int to = 0; to <= text.length(); to++) {
      if (to < text.length() && text.charAt(to) < ' ') {
        return "a text with control characters";
      }
      if (to == text.length() || (list && text.charAt(to) == ',')) {
        String part = list ? text.substring(from, to).strip() : text.substring(from, to);
        int last = part.length() - 1;
        if (last >= 0 && (GoText.isWrapping(part.charAt(0)) || GoText.isWrapping(part.charAt(last)))) {
          return "a text that begins or ends with these quotes or spaces";
        }
        from = to + 1;
      }
    }
    return "";
  }

  /// `010` is octal, and `10.000` a fraction.
  private static String doubtOfNumber(String given, long value) {
    String text = given.strip();
    boolean octal = text.length() > 1 && text.charAt(0) == '0' && Character.isDigit(text.charAt(1));
    boolean thousands = text.length() > 4 && text.charAt(text.length() - 4) == '.';
    if (!octal && !thousands) {
      return "";
    }
    BigInteger digits = new BigInteger("0" + text.replaceAll("[^0-9]", ""));
    return digits.equals(BigInteger.valueOf(value)) ? "" : Long.toUnsignedString(value);
  }

  private static String doubtOfBareNumber(Given said, long nanos) {
    boolean isBare = said.source() == Source.FILE && YamlWords.number(said.text().strip()) != null;
    return isBare && nanos != 0 ? GoDuration.format(nanos) : "";
  }

  private static String doubtOfDuration(Given said, long nanos) {
    boolean bare = said.source() == Source.FILE && !said.text().isEmpty()
        && Character.isDigit(said.text().charAt(said.text().length() - 1));
    return bare && nanos != 0 && Math.abs(nanos) < DURATION_NANOS_MIN ? GoDuration.format(nanos) : "";
  }
}
