package dev.kvorum.server.identity;

import dev.kvorum.api.doctor.SecurityFacts;
import dev.kvorum.env.Clock;
import dev.kvorum.member.access.OutsideIdentities;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.IdentityFile;
import dev.kvorum.server.config.IdentityFile.Issuer;
import dev.kvorum.server.config.IdentityFile.KeySource;
import dev.kvorum.server.config.IdentityFile.KeysFile;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.metrics.Reloadable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The outside identities of a member. A thread of its own follows the identity file and the issuers' keys.
///
/// A file that is being saved can be valid but incomplete, so a change counts only once two readings in a row agree.
public final class ReloadedIdentities implements OutsideIdentities {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedIdentities.class);
  private static final long INTERVAL_MILLIS = 500;

  private final IdentityFile.Reader reader;
  private final Clock clock;
  private final Executor verifiers;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("identities").factory());
  private volatile MappedIdentities inForce;
  private volatile String fileError = "";
  private Reading previous;

  /// @param file null with an error
  private record Reading(@Nullable IdentityFile file, String error) {}

  /// Reads the file, and the keys that are in files. It waits for no URL, because an issuer may need this cluster.
  ///
  /// @param verifiers the threads that verify tokens
  ReloadedIdentities(String fileName, Clock clock, Executor verifiers) throws IOException {
    this.clock = clock;
    this.verifiers = verifiers;
    try {
      this.reader = new IdentityFile.Reader(fileName);
      IdentityFile file = reader.read();
      this.previous = new Reading(file, "");
      this.inForce = new MappedIdentities(file, Map.of(), clock);
    } catch (ValueException e) {
      throw new IOException(e.getMessage(), e);
    }
    load(inForce.file());
    if (!keysError().isEmpty()) {
      throw new IOException("identity file " + fileName + ": " + keysError());
    }
  }

  /// @throws IOException if the file, or a file of keys, cannot be used
  public static ReloadedIdentities start(String fileName, Clock clock, Executor verifiers) throws IOException {
    ReloadedIdentities identities = new ReloadedIdentities(fileName, clock, verifiers);
    identities.timer.scheduleWithFixedDelay(identities::reload, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    return identities;
  }

  public void end() {
    timer.shutdownNow();
  }

  public List<Reloadable> reloadables() {
    return List.of(
        new Reloadable("auth-identity-file", () -> fileError),
        new Reloadable(SecurityFacts.ISSUER_KEYS, this::keysError));
  }

  /// Never 0. It leaves out where the keys are, which may differ between machines, and is the same in every JVM.
  public int hash() {
    IdentityFile file = inForce.file();
    Set<List<?>> parts = new HashSet<>();
    parts.add(List.of(file.certificates().byName(), file.certificates().byPrefix()));
    for (Issuer issuer : file.issuers()) {
      parts.add(List.of(issuer.url(), issuer.audience(), issuer.subjects().byName(), issuer.subjects().byPrefix()));
    }
    return parts.hashCode() | Integer.MIN_VALUE;
  }

  private String keysError() {
    return inForce.keys().values().stream()
        .map(IssuerKeys::error)
        .filter(error -> !error.isEmpty())
        .sorted()
        .collect(Collectors.joining("; "));
  }

  /// One thread at a time.
  void reload() {
    Reading now = read();
    if (now.equals(previous)) {
      if (now.file() != null && !now.file().equals(inForce.file())) {
        load(now.file());
      } else if (now.file() == null && !now.error().equals(fileError)) {
        LOG.atWarn().addKeyValue("error", now.error())
            .log("the identity file has changed and cannot be used; the old identities stay in force");
      }
      fileError = now.error();
    }
    previous = now;
    inForce.keys().values().forEach(IssuerKeys::readIfDue);
  }

  private Reading read() {
    try {
      return new Reading(reader.read(), "");
    } catch (ValueException | RuntimeException e) { // an exception would end all later reloads
      return new Reading(null, String.valueOf(e.getMessage()));
    }
  }

  /// An issuer keeps its keys as long as their source is the same.
  private void load(IdentityFile file) {
    Map<KeySource, IssuerKeys> before = inForce.keys();
    Map<KeySource, IssuerKeys> keys = new HashMap<>();
    for (Issuer issuer : file.issuers()) {
      keys.computeIfAbsent(issuer.keys(), source -> before.containsKey(source) ? before.get(source) : keysOf(source));
    }
    inForce = new MappedIdentities(file, Map.copyOf(keys), clock);
    before.values().stream().filter(old -> !keys.containsValue(old)).forEach(IssuerKeys::retire);
    LOG.atInfo().addKeyValue("issuers", file.issuers().size()).log("loaded the identity file");
  }

  private IssuerKeys keysOf(KeySource source) {
    IssuerKeys keys = new IssuerKeys(source, clock, () -> inForce.forgetTokens());
    if (source instanceof KeysFile) {
      keys.read();
    }
    return keys;
  }

  @Override
  public @Nullable OutsideIdentity ofCertificate(List<String> uris) {
    return uris.size() == 1 ? inForce.ofCertificate(uris.getFirst()) : null;
  }

  @Override
  public @Nullable OutsideIdentity ofVerifiedToken(String token) {
    return inForce.ofVerifiedToken(token);
  }

  @Override
  public void verify(String token, Runnable whenComputed, Reply<OutsideIdentity> reply) {
    verifiers.execute(
        () -> {
          try {
            verifyByPresentFile(token, reply);
          } finally {
            whenComputed.run();
          }
        });
  }

  /// The file can change while a token waits for keys.
  private void verifyByPresentFile(String token, Reply<OutsideIdentity> reply) {
    MappedIdentities used = inForce;
    Consumer<OutsideIdentity> verified =
        identity -> {
          if (inForce == used) {
            reply.complete(identity);
          } else {
            verifyByPresentFile(token, reply);
          }
        };
    used.verify(token, Reply.of(verified, reply::refuse));
  }
}
