package dev.kvorum.recipes;

/// A listener that was added to a recipe. Closing the recipe removes all its listeners.
public interface ListenerRegistration extends AutoCloseable {
  /// Removes the listener. It does not wait for a call that is under way.
  @Override
  void close();
}
