package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SrvEndpointsTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private List<String> find(Map<String, List<String>> records, String name, boolean takesInsecure)
      throws ToolException {
    Output output = new Output(err);
    List<String> found =
        SrvEndpoints.find(
            service -> {
              List<String> places = records.get(service);
              if (places == null) {
                throw new IOException("no such host");
              }
              return places;
            },
            name,
            takesInsecure,
            output);
    output.flush();
    return found;
  }

  @Test
  void membersWithTlsComeFirst() throws Exception {
    assertThat(find(Map.of("etcd-client", List.of("a:1"), "etcd-client-ssl", List.of("b:2")), "", true))
        .containsExactly("https://b:2", "http://a:1");
  }

  @Test
  void whoeverHasNoTlsIsLeftOutWhereThatIsWanted() throws Exception {
    assertThat(find(Map.of("etcd-client-x", List.of("a:1"), "etcd-client-ssl-x", List.of("b:2")), "x", false))
        .containsExactly("https://b:2");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .isEqualTo("ignoring discovered insecure endpoint \"http://a:1\"\n");
  }

  @Test
  void aDomainWithoutRecordsIsAnError() {
    assertThatThrownBy(() -> find(Map.of(), "", true))
        .hasMessage(
            "dns lookup errors: error querying DNS SRV records for _etcd-client-ssl no such host"
                + " and error querying DNS SRV records for _etcd-client no such host");
  }
}
