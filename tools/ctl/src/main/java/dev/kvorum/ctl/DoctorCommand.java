package dev.kvorum.ctl;

import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.api.doctor.CertificateRules;
import dev.kvorum.api.doctor.ClusterFacts;
import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.Problem;
import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.HttpPage;
import dev.kvorum.client.rpc.Tls;
import dev.kvorum.env.GoQuote;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `doctor`: asks each endpoint for its report, or else examines the cluster through etcd's API.
final class DoctorCommand {
  /// No failure of `etcdctl` has these exit statuses.
  static final int WARNING = 10;

  static final int CRITICAL = 11;

  private DoctorCommand() {}

  static Command command() {
    return new Command(
            "doctor", "[options]", "Finds problems of the cluster, and prints the commands that help",
            Flag.texts("ignore", "", "codes of findings to leave out, separated by commas"))
        .taking(0)
        .withDetails(
            """
            Finds problems of the cluster, and prints the commands that help. It changes nothing.
            The exit status is 0 without findings, 10 with warnings, and 11 with a critical finding.
            Any other status means that the cluster could not be asked.""");
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    List<String> ignored = ignoredCodes(call);
    try (Session cluster = Session.open(call)) {
      InspectionCommands.requireFormat(cluster.display());
      EndpointAnswers reports = EndpointAnswers.ask(cluster, cluster.endpoints(), DoctorReport.METHOD);
      // A member that has just started, or a first handshake, can miss the second that a member waits for its peers.
      if (!reports.received().isEmpty() && DoctorReport.of(reports).lacksMembers()) {
        reports = reports.askAgain(cluster, DoctorReport.METHOD);
      }
      DoctorReport report =
          reports.received().isEmpty() ? withoutReport(cluster, reports) : MixedCluster.examine(cluster, reports);
      List<Finding> findings = new ArrayList<>(report.findings());
      findings.addAll(report.endpointFindings());
      for (Certificate certificate : ownCertificates(cluster.settings().tls())) {
        CertificateRules.check(certificate, null, System.currentTimeMillis()).ifPresent(findings::add);
      }
      List<Finding> shown =
          findings.stream().filter(finding -> !ignored.contains(finding.code())).sorted(Finding.WORST_FIRST).toList();
      new DoctorDisplay(call, cluster.display(), report).show(shown, findings.size() - shown.size());
      if (!shown.isEmpty()) {
        throw new ToolException(shown.getFirst().isCritical() ? CRITICAL : WARNING, "");
      }
    }
  }

  /// A login with a password needs a leader. Without one, only `/metrics` tells why no call is answered.
  private static DoctorReport withoutReport(Session cluster, EndpointAnswers refusals)
      throws ToolException, IOException, InterruptedException {
    List<String> leaderless = new ArrayList<>();
    if (refusals.down().equals(refusals.failed())) {
      Iterator<HttpPage> pages = EtcdExamination.metricsPages(cluster, refusals.failed().keySet()).iterator();
      for (String endpoint : refusals.failed().keySet()) {
        if (pages.next().body().contains("\netcd_server_has_leader 0\n")) {
          leaderless.add(endpoint);
        }
      }
    }
    return leaderless.isEmpty()
        ? new EtcdExamination(cluster, refusals).run(ClusterFacts.UNKNOWN)
        : DoctorReport.withoutLogin(leaderless, refusals);
  }

  private static List<String> ignoredCodes(Invocation call) throws ToolException {
    List<String> codes = call.flags().texts("ignore");
    for (String code : codes) {
      if (!Problem.codes().contains(code)) {
        throw new ArgumentsException(
            "unknown code " + GoQuote.of(code) + " in --ignore; the codes are " + String.join(", ", Problem.codes()));
      }
    }
    return codes;
  }

  private static List<Certificate> ownCertificates(@Nullable Tls tls) throws IOException {
    List<Certificate> certificates = new ArrayList<>();
    if (tls != null && tls.certificate() != null) {
      List<X509Certificate> chain = Pem.certificates(Pem.blocksOf(PemFiles.read(tls.certificate())));
      certificates.add(Certificate.ofChain("client certificate", NativeText.text(tls.certificate()), chain));
    }
    if (tls != null && tls.authorities() != null && tls.verifies()) {
      List<X509Certificate> all = List.of(Authorities.of(PemFiles.read(tls.authorities())).certificates());
      certificates.add(Certificate.ofAuthority("CA certificate", NativeText.text(tls.authorities()), all, List.of()));
    }
    return certificates;
  }
}
