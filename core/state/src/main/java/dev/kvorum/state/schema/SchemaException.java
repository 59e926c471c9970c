package dev.kvorum.state.schema;

/// A migration from or to this schema version is impossible. The texts are etcd's.
public final class SchemaException extends Exception {
  private static final long serialVersionUID = 1L;

  public SchemaException(String message) {
    super(message);
  }
}
