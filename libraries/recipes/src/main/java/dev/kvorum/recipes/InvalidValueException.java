package dev.kvorum.recipes;

import org.jspecify.annotations.Nullable;

/// A key has a value that cannot be used, or a required key is missing.
public final class InvalidValueException extends RecipeException {
  private static final long serialVersionUID = 1L;

  private final String key;

  public InvalidValueException(String key, String reason, @Nullable Throwable cause) {
    super("invalid value at \"" + key + "\": " + reason, cause);
    this.key = key;
  }

  /// The key, or the prefix of a configuration that is invalid as a whole.
  public String key() {
    return key;
  }
}
