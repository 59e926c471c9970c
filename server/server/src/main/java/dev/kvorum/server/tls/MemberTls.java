package dev.kvorum.server.tls;

import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ServerConfig.Listeners;
import dev.kvorum.server.config.ServerConfig.Tls;
import dev.kvorum.server.metrics.Reloadable;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.tls.TlsEntrance.Options;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's TLS, for each kind of port and for connections to peers.
///
/// All files are read at the start, where an invalid file is an error, and again when they change.
public final class MemberTls {
  private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);

  private static final String HTTP1 = "http/1.1";
  private static final String HTTP2 = "h2";

  private final ServerConfig config;
  private final Handshakes handshakes;
  private final TlsContexts contexts;
  private final @Nullable TlsFiles ofPeers;
  private final @Nullable TlsFiles ofClients;

  /// @throws IOException in etcd's words, and with the names of the files, when they cannot be used
  public MemberTls(ServerConfig config, Handshakes handshakes) throws IOException {
    Listeners listeners = config.listeners();
    this.config = config;
    this.handshakes = handshakes;
    this.contexts = new TlsContexts(Protocols.of(config.security()));
    this.ofPeers = files("peer", config.security().peer(), listeners.peer(), true);
    List<GoUrl> clients = Stream.of(listeners.client(), listeners.clientHttp()).flatMap(List::stream).toList();
    boolean used = Stream.concat(clients.stream(), listeners.metrics().stream()).anyMatch(GoUrl::isSecure);
    this.ofClients = files("client", config.security().client(), clients, used);
    TlsFiles files = ofClients == null ? ofPeers : ofClients;
    if (files != null) {
      handshakes.next().execute(() -> contexts.announce(files.shown().get())); // beside the rest of the start
    }
  }

  /// @param kind `peer` or `client`
  /// @param used false when no URL asks for them; etcd does not look at the files then
  private @Nullable TlsFiles files(String kind, Tls tls, List<GoUrl> urls, boolean used) throws IOException {
    if (tls.isGiven()) {
      if (tls.auto()) {
        LOG.atWarn().log("ignoring " + kind + " auto TLS since certs given");
      }
      announce(kind, tls);
      return used ? TlsFiles.read(tls) : null;
    }
    if (!tls.auto()) {
      return null;
    }
    if (tls.clientCertAuth() || !tls.trustedCaFile().isEmpty()) {
      LOG.warn("with {} auto TLS nobody is asked for a certificate; that takes a cert-file and a key-file", kind);
    }
    Path directory = config.dataDir().resolve("fixtures").resolve(kind);
    List<String> hosts = urls.stream().map(GoUrl::host).distinct().toList();
    SelfSigned made = SelfSigned.in(directory, hosts, config.security().selfSignedYears());
    String certificate = made.certificate().toString();
    String key = made.key().toString();
    announce(
        kind, new Tls(certificate, key, certificate, key, "", "", false, true, List.of(), List.of()));
    return TlsFiles.selfSigned(made);
  }

  private void announce(String kind, Tls tls) {
    String files =
        "cert = %s, key = %s, client-cert=%s, client-key=%s, trusted-ca = %s, client-cert-auth = %s, crl-file = %s"
            .formatted(
                tls.certFile(), tls.keyFile(), tls.clientCertFile(), tls.clientKeyFile(), tls.trustedCaFile(),
                tls.clientCertAuth(), tls.crlFile());
    LOG.atInfo().addKeyValue("tls-info", files).addKeyValue("cipher-suites", config.security().cipherSuites())
        .log("starting with " + kind + " TLS");
  }

  /// For a peer port. It does not offer HTTP/2, because peer streams use HTTP/1.1.
  ///
  /// @param urls of that port; with `http` and `https` among them, it accepts both
  public Entrance peers(Collection<GoUrl> urls) {
    boolean atHome = !config.security().peerSkipClientSanVerification();
    return entrance(urls, ofPeers, config.security().peer(), "peer", atHome, List.of());
  }

  /// To a port for clients.
  ///
  /// @param alsoHttp whether it serves more than gRPC
  public Entrance clients(Collection<GoUrl> urls, boolean alsoHttp) {
    List<String> applications = alsoHttp ? List.of(HTTP2, HTTP1) : List.of(HTTP2);
    return entrance(urls, ofClients, config.security().client(), "client", false, applications);
  }

  /// To a port that serves HTTP and no gRPC.
  public Entrance http(Collection<GoUrl> urls) {
    return entrance(urls, ofClients, config.security().client(), "client", false, List.of(HTTP2, HTTP1));
  }

  private Entrance entrance(
      Collection<GoUrl> urls,
      @Nullable TlsFiles files,
      Tls tls,
      String endpoint,
      boolean atHome,
      List<String> applications) {
    if (urls.stream().noneMatch(GoUrl::isSecure)) {
      return Entrance.OPEN;
    }
    if (files == null) {
      throw new IllegalStateException("the configuration was not checked: no certificate for " + urls);
    }
    boolean plainToo = !urls.stream().allMatch(GoUrl::isSecure);
    ServerTls server = new ServerTls(files, ClientRules.of(tls), contexts, applications);
    return new TlsEntrance(server, handshakes, new Options(endpoint, plainToo, atHome, tls.clientCertAuth()));
  }

  public List<Reloadable> reloadables() {
    List<Reloadable> all = new ArrayList<>(ofClients == null ? List.of() : ofClients.reloadables(false));
    all.addAll(ofPeers == null ? List.of() : ofPeers.reloadables(true));
    return all;
  }

  /// The certificates whose expiry would break connections. With auto TLS, peers do not verify each other. May read
  /// files.
  public List<Certificate> certificates() {
    List<Certificate> all = new ArrayList<>();
    if (ofClients != null) {
      all.addAll(ofClients.certificates(config.security().client(), Certificate.SERVER, "client CA certificate"));
    }
    if (ofPeers != null && !ofPeers.selfSigned()) {
      Tls peer = config.security().peer();
      all.addAll(ofPeers.certificates(peer, "peer certificate", "peer CA certificate"));
      if (!peer.clientCertFile().isEmpty()) {
        var chain = ofPeers.shownToServers().get().chain();
        all.add(Certificate.ofChain("peer client certificate", peer.clientCertFile(), chain));
      }
    }
    return all;
  }

  /// For connections to other members.
  public ClientTls dialling() {
    Tls peer = config.security().peer();
    // with SRV discovery and no peer CA, certificates must be valid for the domain and not for the host
    String serverName = peer.trustedCaFile().isEmpty() ? config.discovery().srv() : "";
    return new ClientTls(ofPeers, ClientRules.of(peer), contexts, serverName, handshakes);
  }
}
