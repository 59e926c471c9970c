package dev.kvorum.server;

import dev.kvorum.api.doctor.SecurityFacts;
import dev.kvorum.api.doctor.SecurityFacts.FailedReload;
import dev.kvorum.inspect.diagnosis.SecurityFiles;
import dev.kvorum.member.access.OutsideIdentities;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.identity.ReloadedIdentities;
import dev.kvorum.server.metrics.Reloadable;
import dev.kvorum.server.tls.MemberTls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// What a member's TLS files and identity file give it. Both are reloaded when they change.
final class MemberSecurity {
  private final MemberTls tls;
  private final List<Reloadable> reloadables;
  private @Nullable OutsideIdentities identities;
  private IntSupplier identitiesHash = () -> 0;
  private Runnable end = () -> {};

  /// @throws IOException when a file cannot be used, and says which
  MemberSecurity(ServerConfig config, ServerEnvironment environment) throws IOException {
    this.tls = new MemberTls(config, environment.handshakes());
    this.reloadables = new ArrayList<>(tls.reloadables());
    String file = config.auth().identityFile();
    if (!file.isEmpty()) { // no other path may load the class, which the jar of embed lacks
      ReloadedIdentities started = ReloadedIdentities.start(file, environment.world().clock(), environment.hashing());
      identities = started;
      identitiesHash = started::hash;
      end = started::end;
      reloadables.addAll(started.reloadables());
    }
  }

  MemberTls tls() {
    return tls;
  }

  /// Null without an identity file.
  @Nullable OutsideIdentities identities() {
    return identities;
  }

  List<Reloadable> reloadables() {
    return reloadables;
  }

  /// For `doctor`.
  SecurityFiles files(Executor workers, ScheduledExecutorService timer) {
    return reloadables.isEmpty() ? SecurityFiles.NONE : new SecurityFileCheck(this::state, workers, timer);
  }

  private SecurityFiles.State state() {
    List<FailedReload> failed =
        reloadables.stream()
            .map(each -> new FailedReload(each.setting(), each.error().get()))
            .filter(reload -> !reload.error().isEmpty())
            .toList();
    return new SecurityFiles.State(tls.certificates(), new SecurityFacts(failed, identitiesHash.getAsInt()));
  }

  void end() {
    end.run();
  }
}
