package dev.kvorum.api.doctor;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// One problem and its remedy.
///
/// @param code of a [Problem], perhaps one of a newer release
/// @param memberId 0 if the finding is about the cluster
public record Finding(String code, boolean isCritical, long memberId, String message, String advice, List<Step> steps) {
  public static final Comparator<Finding> WORST_FIRST =
      Comparator.comparing((Finding finding) -> !finding.isCritical())
          .thenComparing(finding -> Problem.codes().indexOf(finding.code()));

  public Finding(Problem problem, boolean isCritical, long memberId, String message, String advice, Step... steps) {
    this(problem.code(), isCritical, memberId, message, advice, List.of(steps));
  }

  /// For a user who may lack the root role.
  public Finding withRootNotice() {
    return steps.stream().anyMatch(Step::needsRoot)
        ? new Finding(code, isCritical, memberId, message, advice + " The command needs the root role.", steps)
        : this;
  }

  /// All steps as one line for a POSIX shell.
  public String command(Function<Step, String> line) {
    return steps.stream().map(line).collect(Collectors.joining(" && "));
  }
}
