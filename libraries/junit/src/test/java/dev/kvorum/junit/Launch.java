package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The results of a test class that another test has run. Such classes are static and nested, so that the build does
/// not run them by themselves.
///
/// @param results of each test, and of each container that did not succeed
record Launch(List<TestExecutionResult> results) {
  static Launch of(Class<?> tests) {
    return of(tests, Map.of());
  }

  static Launch on(String server, Class<?> tests) {
    return of(tests, Map.of(ServerChoice.SERVER, server));
  }

  static Launch of(Class<?> tests, Map<String, String> parameters) {
    List<TestExecutionResult> results = new CopyOnWriteArrayList<>();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(tests))
                .configurationParameters(parameters)
                .build(),
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier identifier, TestExecutionResult result) {
                if (identifier.isTest() || result.getStatus() != Status.SUCCESSFUL) {
                  results.add(result);
                }
              }
            });
    return new Launch(results);
  }

  void assertPassed(int count) {
    for (TestExecutionResult result : results) {
      if (result.getThrowable().isPresent()) {
        throw new AssertionError("a launched test did not pass", result.getThrowable().get());
      }
    }
    assertThat(results).hasSize(count);
  }

  /// The message of each result, all of which must have this status.
  List<String> messages(Status status) {
    assertThat(results).isNotEmpty().allSatisfy(result -> assertThat(result.getStatus()).isEqualTo(status));
    List<String> messages = new ArrayList<>();
    results.forEach(result -> messages.add(String.valueOf(result.getThrowable().orElseThrow().getMessage())));
    return messages;
  }

  String failure() {
    assertThat(results).hasSize(1);
    return messages(Status.FAILED).get(0);
  }
}
