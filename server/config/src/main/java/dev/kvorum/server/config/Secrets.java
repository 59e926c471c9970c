package dev.kvorum.server.config;

import dev.kvorum.env.store.StoreUrl;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Keeps passwords out of logs and listings.
public final class Secrets {
  static final String HIDDEN = "(hidden)";
  static final String PASSWORD_FLAG = "discovery-password";

  /// May hold a password behind the name.
  static final String USER_FLAG = "discovery-user";

  /// A URL that is refused may hold credentials.
  private static final String BACKUP_FLAG = "backup-url";

  private static final List<String> FLAGS = List.of(PASSWORD_FLAG, USER_FLAG, BACKUP_FLAG);
  private static final List<String> TELLING = List.of("PASSWORD", "PASSWD", "SECRET", "CREDENTIAL", "PRIVATE");

  private Secrets() {}

  /// The text of a flag as it may be shown.
  static String hideIn(Flag flag, String text) {
    if (text.isEmpty()) {
      return text;
    }
    if (flag.name().equals(PASSWORD_FLAG) || (flag.name().equals(BACKUP_FLAG) && !isStoreUrl(text))) {
      return HIDDEN;
    }
    int colon = flag.name().equals(USER_FLAG) ? text.indexOf(':') : -1;
    return colon < 0 ? text : text.substring(0, colon + 1) + HIDDEN;
  }

  private static boolean isStoreUrl(String text) {
    try {
      StoreUrl.parse(text);
      return true;
    } catch (ParseException refused) {
      return false;
    }
  }

  /// The value of a variable that is not ours: containers pass `ETCD_ROOT_PASSWORD` and the like to their own scripts.
  static String hideOf(String variable, String value) {
    String name = variable.toUpperCase(Locale.ROOT);
    return !value.isEmpty() && TELLING.stream().anyMatch(name::contains) ? HIDDEN : value;
  }

  /// A command line as it may be logged.
  public static List<String> hideInWords(List<String> words) {
    if (words.stream().noneMatch(word -> FLAGS.stream().anyMatch(word::contains))) {
      return words;
    }
    List<String> shown = new ArrayList<>(words);
    for (String name : FLAGS) {
      Flag flag = Objects.requireNonNull(FlagTable.SERVER.find(name));
      for (int i = 0; i < shown.size(); i++) {
        String word = shown.get(i);
        int equals = word.indexOf('=');
        if (word.endsWith("-" + name) && i + 1 < shown.size()) {
          shown.set(i + 1, hideIn(flag, shown.get(i + 1)));
        } else if (equals > 0 && word.substring(0, equals).endsWith("-" + name)) {
          shown.set(i, word.substring(0, equals + 1) + hideIn(flag, word.substring(equals + 1)));
        }
      }
    }
    return shown;
  }
}
