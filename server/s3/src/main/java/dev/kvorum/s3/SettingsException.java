package dev.kvorum.s3;

/// Settings or credentials cannot be used. The message is for the user. Unchecked, because it passes through the SDK.
final class SettingsException extends RuntimeException {
  private static final long serialVersionUID = 1;

  SettingsException(String message) {
    super(message);
  }
}
