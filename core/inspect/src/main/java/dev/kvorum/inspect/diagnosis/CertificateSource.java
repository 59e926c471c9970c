package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.doctor.Certificate;
import java.util.List;
import java.util.function.Consumer;

/// The certificates that a member uses now. Thread-safe.
@FunctionalInterface
public interface CertificateSource {
  CertificateSource NONE = then -> then.accept(List.of());

  /// Does not block.
  ///
  /// @param then runs once, on any thread, within a fraction of a second
  void read(Consumer<List<Certificate>> then);
}
