package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HttpQueryTest {
  private static HttpQuery get(String target) {
    return HttpQuery.of(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target), Runnable::run);
  }

  @Test
  void parametersAreThoseThatGoWouldRead() {
    HttpQuery query = get("/health?exclude=NOSPACE&&exclude=CORRUPT&a=1;b=2&c=%zz&serializable=true");
    assertThat(query.all("exclude")).containsExactly("NOSPACE", "CORRUPT");
    assertThat(query.isTrue("serializable")).isTrue();
    assertThat(query.parameters()).containsOnlyKeys("exclude", "serializable");
  }

  @Test
  void ofVeryManyParametersAThousandAreRead() {
    String many = IntStream.range(0, 5_000).mapToObj(i -> "p" + i).collect(Collectors.joining("&"));
    assertThat(get("/health?" + many).parameters()).hasSize(1_000).containsKeys("p0", "p999");
  }

  @Test
  void onlyPathsThatSomebodyMayMeanAreCleaned() {
    assertThat(get("/a//b").redirect()).isEqualTo("/a/b");
    assertThat(get("//" + "a/".repeat(10_000)).redirect()).isNull();
  }
}
