package dev.kvorum.recipes;

import org.jspecify.annotations.Nullable;

/// A problem of a recipe that is not the failure of one request.
public sealed class RecipeException extends RuntimeException permits InvalidValueException {
  private static final long serialVersionUID = 1L;

  RecipeException(String message) {
    super(message);
  }

  RecipeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
