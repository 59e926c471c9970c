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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `doctor`: asks each endpoint for its report, or else examines the cluster through etcd's API.
final class DoctorCommand {
  /// No failure of `etcdctl` has these exit statuses.
  static final int WARNING = 10;

  static final int CRITICAL = 11;
  private static final Duration ELECTION_WAIT = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(250);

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
      Examination examined = examineAfterElection(cluster);
      DoctorReport report = examined.report();
      List<Finding> findings = new ArrayList<>(examined.findings());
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

  private record Examination(DoctorReport report, List<Finding> findings) {
    /// A report without members comes from a login that has already waited for a leader.
    boolean mayPass() {
      return !report.members().isEmpty() && findings.stream().anyMatch(Examination::isBrief);
    }

    /// An election and the removal of a member cause these findings for a moment.
    private static boolean isBrief(Finding finding) {
      return finding.code().equals(Problem.NO_LEADER.code())
          || (finding.code().equals(Problem.DIFFERENT_CLUSTERS.code()) && finding.memberId() != 0);
    }
  }

  private static Examination examineAfterElection(Session cluster)
      throws ToolException, IOException, InterruptedException {
    Examination examined = examine(cluster);
    long deadline = System.nanoTime() + ELECTION_WAIT.toNanos(); // a dead endpoint can have delayed the first run
    while (examined.mayPass() && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL);
      examined = examine(cluster);
    }
    return examined;
  }

  private static Examination examine(Session cluster) throws ToolException, IOException, InterruptedException {
    EndpointAnswers reports = EndpointAnswers.ask(cluster, cluster.endpoints(), DoctorReport.METHOD);
    // A member that has just started, or a first handshake, can miss the second that a member waits for its peers.
    if (!reports.received().isEmpty() && DoctorReport.of(reports).lacksMembers()) {
      reports = reports.askAgain(cluster, DoctorReport.METHOD);
    }
    DoctorReport report =
        reports.received().isEmpty() ? withoutReport(cluster, reports) : MixedCluster.examine(cluster, reports);
    List<Finding> findings = new ArrayList<>(report.findings());
    findings.addAll(report.endpointFindings());
    List<Finding> splits = SplitBrainRules.check(new EndpointViews(cluster, report).collect(), report.clusterId());
    if (!splits.isEmpty()) { // the indexes may be those of different logs
      findings.removeIf(finding -> finding.code().equals(Problem.MEMBER_BEHIND.code()));
    }
    findings.addAll(splits);
    return new Examination(report, findings);
  }

  /// A login with a password needs a leader. Without one, only `/metrics` tells why no call is answered.
  private static DoctorReport withoutReport(Session cluster, EndpointAnswers refusals)
      throws ToolException, IOException, InterruptedException {
    Map<String, String> metrics = new LinkedHashMap<>();
    if (refusals.up().isEmpty()) {
      Iterator<HttpPage> pages = EtcdExamination.metricsPages(cluster, refusals.failed().keySet()).iterator();
      refusals.failed().keySet().forEach(endpoint -> metrics.put(endpoint, pages.next().body()));
    }
    DoctorReport waiting = DoctorReport.ofWaiting(refusals, metrics);
    if (waiting != null) {
      return waiting;
    }
    List<String> leaderless =
        metrics.entrySet().stream()
            .filter(page -> page.getValue().contains("\netcd_server_has_leader 0\n"))
            .map(Map.Entry::getKey)
            .toList();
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
