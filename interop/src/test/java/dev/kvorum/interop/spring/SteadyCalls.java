package dev.kvorum.interop.spring;

import dev.kvorum.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// Calls a URL from two threads, each with a pause of 10 ms, and without retries.
final class SteadyCalls implements AutoCloseable {
  /// @param nanos when the answer has arrived
  record Answer(long nanos, String text) {}

  private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpRequest request;
  private final ConcurrentLinkedDeque<Answer> answers = new ConcurrentLinkedDeque<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads;
  private volatile boolean isClosed;

  SteadyCalls(URI url) {
    this.request = HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(30)).build();
    this.threads = Stream.generate(() -> Thread.ofPlatform().daemon().start(this::call)).limit(2).toList();
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  int answerCount() {
    return answers.size();
  }

  /// The answers after a time of `System.nanoTime`, the newest first.
  List<Answer> since(long nanos) {
    return answers.stream().takeWhile(answer -> answer.nanos() > nanos).toList();
  }

  void awaitAnswer(String part) {
    long start = System.nanoTime();
    Await.until(
        "an answer with '" + part + "'",
        () -> since(start).stream().anyMatch(answer -> answer.text().contains(part)));
  }

  private void call() {
    while (!isClosed) {
      try {
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 200) {
          answers.addFirst(new Answer(System.nanoTime(), response.body()));
        } else {
          failures.add(response.statusCode() + " " + response.body());
        }
      } catch (IOException | InterruptedException e) {
        failures.add(e.toString());
      }
      Await.pause(10_000_000);
    }
  }

  @Override
  public void close() throws InterruptedException {
    isClosed = true;
    for (Thread thread : threads) {
      thread.join();
    }
    client.close();
  }
}
