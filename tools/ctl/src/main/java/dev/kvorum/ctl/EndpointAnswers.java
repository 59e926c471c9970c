package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The answers of several endpoints to one request, in the order of the endpoints.
record EndpointAnswers(Map<String, Message> received, Map<String, CallException> failed) {
  private static final long POLL_MILLIS = 200;

  /// Asks all endpoints at once, each for as long as `--command-timeout` allows.
  static EndpointAnswers ask(Session cluster, Collection<String> endpoints, String method) throws InterruptedException {
    return ask(cluster, endpoints, method, new byte[0], cluster.patience());
  }

  static EndpointAnswers ask(
      Session cluster, Collection<String> endpoints, String method, byte[] request, CallOptions options)
      throws InterruptedException {
    EndpointAnswers answers = new EndpointAnswers(new LinkedHashMap<>(), new LinkedHashMap<>());
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<String, Future<Message>> calls = new LinkedHashMap<>();
      for (String endpoint : endpoints) {
        calls.put(endpoint, threads.submit(() -> askOne(cluster, endpoint, method, request, options)));
      }
      for (Map.Entry<String, Future<Message>> call : calls.entrySet()) {
        try {
          answers.received.put(call.getKey(), call.getValue().get());
        } catch (ExecutionException e) {
          answers.failed.put(call.getKey(), refusal(e));
        }
      }
    }
    return answers;
  }

  private static Message askOne(Session cluster, String endpoint, String method, byte[] request, CallOptions options)
      throws CallException, InterruptedException {
    try (Session member = cluster.to(endpoint)) {
      return askConnected(member, method, request, options);
    }
  }

  /// Does not wait for a closed port to open, nor for a connection beyond the connect timeout.
  static Message askConnected(Session member, String method, byte[] request, CallOptions options)
      throws CallException, InterruptedException {
    Future<byte[]> response = member.calls().ask(method, request, options);
    long deadline = System.nanoTime() + member.connectTimeout().toNanos();
    while (true) {
      try {
        return new Message(response.get(POLL_MILLIS, TimeUnit.MILLISECONDS));
      } catch (ExecutionException e) {
        throw refusal(e);
      } catch (TimeoutException e) {
        String reason = member.calls().connectionFailure();
        if (reason != null && (reason.contains("connection refused") || System.nanoTime() - deadline > 0)) {
          throw new CallException(GrpcCode.DEADLINE_EXCEEDED, reason, false);
        }
      }
    }
  }

  private static CallException refusal(ExecutionException failure) {
    if (failure.getCause() instanceof CallException refusal) {
      return refusal;
    }
    throw new IllegalStateException(failure.getCause());
  }

  /// Asks the endpoints that have answered or lack the method, and keeps the failures of the others.
  EndpointAnswers askAgain(Session cluster, String method) throws InterruptedException {
    EndpointAnswers answers = ask(cluster, up(), method);
    answers.failed.putAll(down());
    return answers;
  }

  /// The endpoints that have answered, or lack the method.
  List<String> up() {
    Map<String, CallException> down = down();
    List<String> up = new ArrayList<>(received.keySet());
    failed.keySet().stream().filter(endpoint -> !down.containsKey(endpoint)).forEach(up::add);
    return up;
  }

  /// The failures, without those of endpoints that run but do not serve the method.
  Map<String, CallException> down() {
    Map<String, CallException> down = new LinkedHashMap<>(failed);
    down.values().removeIf(why -> why.code() == GrpcCode.UNIMPLEMENTED);
    down.values().removeIf(why -> why.text().equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message()));
    return down;
  }

  /// For a call that needs no leader: the members that have had none since their start, and so serve only `cluster`.
  List<String> waiting() {
    return failed.entrySet().stream()
        .filter(failure -> failure.getValue().text().equals(EtcdError.NO_LEADER.message()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// @throws ToolException with the reason of each endpoint, if none has answered
  Message first() throws ToolException {
    if (received.isEmpty()) {
      StringBuilder text = new StringBuilder("cannot examine the cluster");
      failed.forEach((endpoint, why) -> text.append("\n  ").append(endpoint).append(": ").append(reason(why)));
      if (failed.values().stream().anyMatch(why -> reason(why).contains("tls: "))) {
        text.append("\nCheck --cacert, --cert and --key, and the scheme of the endpoints.");
      } else if (failed.values().stream().anyMatch(why -> Session.refused(why) instanceof TimeoutFailure)) {
        text.append("\nCheck --endpoints. A member that has not entered its cluster does not answer, and logs why.");
      }
      throw new ToolException(ExitStatus.BAD_CONNECTION, text.toString());
    }
    return received.values().iterator().next();
  }

  static String reason(CallException failure) {
    ToolException refusal = Session.refused(failure);
    return refusal instanceof TimeoutFailure timeout ? timeout.reason() : refusal.text();
  }

  static long clusterId(Message answer) throws WireFormatException {
    return answer.header().number(Pb.ResponseHeader.CLUSTER_ID);
  }

  static long memberId(Message answer) throws WireFormatException {
    return answer.header().number(Pb.ResponseHeader.MEMBER_ID);
  }
}
