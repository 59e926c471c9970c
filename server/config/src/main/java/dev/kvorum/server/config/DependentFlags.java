package dev.kvorum.server.config;

import java.util.List;

/// The flags of a feature that can be off. Their variables may belong to another program: backup scripts set
/// `ETCD_BACKUP_RETENTION=5`, which etcd ignores.
final class DependentFlags {
  private DependentFlags() {}

  /// @param notes receives a warning for each setting whose feature is off
  /// @throws ValueException for a bad value whose feature is on
  static void check(ConfigValues values, List<Note> notes) throws ValueException {
    for (Flag flag : FlagTable.SERVER.all()) {
      ValueException refusal = values.postponed(flag.name());
      if (isOn(flag, values)) {
        if (refusal != null) {
          throw refusal;
        }
      } else if (refusal != null || values.isGiven(flag.name())) {
        notes.add(
            Note.warn(
                "a setting has no effect, because its feature is off",
                "setting", flag.name(), "needs", "--" + flag.needs()));
      }
    }
  }

  /// Whether the feature of `flag` is on.
  static boolean isOn(Flag flag, ConfigValues values) {
    if (flag.needs().isEmpty()) {
      return true;
    }
    return values.value(flag.needs()) instanceof Boolean isOn ? isOn : !values.text(flag.needs()).isEmpty();
  }
}
