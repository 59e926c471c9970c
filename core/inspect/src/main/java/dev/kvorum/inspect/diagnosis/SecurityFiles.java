package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.api.doctor.SecurityFacts;
import java.util.List;
import java.util.function.Consumer;

/// The certificates that a member uses now, and the files that it fails to reload. Thread-safe.
@FunctionalInterface
public interface SecurityFiles {
  SecurityFiles NONE = then -> then.accept(new State(List.of(), SecurityFacts.NONE));

  record State(List<Certificate> certificates, SecurityFacts facts) {}

  /// Does not block.
  ///
  /// @param then runs once, on any thread, within a fraction of a second
  void read(Consumer<State> then);
}
