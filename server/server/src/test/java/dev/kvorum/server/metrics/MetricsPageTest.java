package dev.kvorum.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.node.call.CallObserver;
import dev.kvorum.node.call.RpcMethod;
import dev.kvorum.node.call.RpcMetrics;
import dev.kvorum.node.metrics.MetricsPage;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MetricsPageTest {
  private static final RpcMethod CHECK = new RpcMethod("grpc.health.v1.Health/Check", RpcMethod.Type.UNARY);
  private static final RpcMethod WATCH = new RpcMethod("etcdserverpb.Watch/Watch", RpcMethod.Type.BIDI_STREAM);

  private static String page(MetricsRegistry registry) {
    return new String(new MetricsPage(registry).render(), StandardCharsets.UTF_8);
  }

  @Test
  void aPageHasFamiliesByNameAndSeriesByLabels() {
    MetricsRegistry registry = new MetricsRegistry();
    registry.gauge("b_total", "A gauge by an odd name.").set(3);
    var counters = registry.counters("a_success", "Lines\nand \\ signs.", "To", "From");
    counters.labels("2", "x\"y").increment();
    counters.labels("1", "x").add(7);
    registry.counters("c", "Nothing yet.", "l");
    registry.histogram("d", "Some.", new double[] {0.5, 1}).observe(0.75);
    assertThat(page(registry))
        .isEqualTo(
            """
            # HELP a_success Lines\\nand \\\\ signs.
            # TYPE a_success counter
            a_success{From="x",To="1"} 7
            a_success{From="x\\"y",To="2"} 1
            # HELP b_total A gauge by an odd name.
            # TYPE b_total gauge
            b_total 3
            # HELP d Some.
            # TYPE d histogram
            d_bucket{le="0.5"} 0
            d_bucket{le="1"} 1
            d_bucket{le="+Inf"} 1
            d_sum 0.75
            d_count 1
            """);
  }

  @Test
  void everyNameOfEtcdThatASingleMemberShowsIsThere() {
    EtcdMetrics metrics = new EtcdMetrics();
    ProcessMetrics.addTo(metrics.registry());
    assertThat(page(metrics.registry()))
        .contains(
            "# TYPE etcd_server_health_success counter\netcd_server_health_success 0\n",
            "# TYPE etcd_server_proposals_applied_total gauge\n",
            "etcd_debugging_lease_ttl_total_bucket{le=\"8.388608e+06\"} 0\n",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"8.192\"} 0\n",
            "# TYPE process_cpu_seconds_total counter\n",
            "\nprocess_resident_memory_bytes ",
            "\nos_fd_used ");
  }

  @Test
  void announcedMethodsShowWithZerosForEachCode() {
    EtcdMetrics metrics = new EtcdMetrics();
    RpcMetrics grpc = new RpcMetrics(metrics, false, () -> 0);
    grpc.list(CHECK);
    grpc.list(new RpcMethod("grpc.health.v1.Health/Watch", RpcMethod.Type.SERVER_STREAM));
    assertThat(page(metrics.registry()))
        .contains(
            "grpc_server_started_total{grpc_method=\"Check\",grpc_service=\"grpc.health.v1.Health\","
                + "grpc_type=\"unary\"} 0\n",
            "grpc_server_handled_total{grpc_code=\"Unauthenticated\",grpc_method=\"Watch\","
                + "grpc_service=\"grpc.health.v1.Health\",grpc_type=\"server_stream\"} 0\n")
        .doesNotContain("grpc_server_handling_seconds");
  }

  @Test
  void aCallIsCountedFromItsStartToItsEnd() {
    EtcdMetrics metrics = new EtcdMetrics();
    AtomicLong now = new AtomicLong();
    RpcMetrics grpc = new RpcMetrics(metrics, true, now::get);
    CallObserver call = grpc.started(CHECK, "3.7.1");
    call.received(10);
    call.sent(20);
    now.set(20_000_000);
    call.ended(GrpcCode.NOT_FOUND);
    String labels = "grpc_method=\"Check\",grpc_service=\"grpc.health.v1.Health\",grpc_type=\"unary\"";
    assertThat(page(metrics.registry()))
        .contains(
            "grpc_server_handled_total{grpc_code=\"NotFound\"," + labels + "} 1\n",
            "grpc_server_msg_received_total{" + labels + "} 1\n",
            "grpc_server_handling_seconds_bucket{" + labels + ",le=\"0.025\"} 1\n",
            "etcd_network_client_grpc_sent_bytes_total 20\n",
            "etcd_server_client_requests_total{client_api_version=\"3.7.1\",type=\"unary\"} 1\n");
  }

  @Test
  void aStreamHasFailedWhenARequestCouldNotBeTakenInButNotWhenItsClientLeft() {
    EtcdMetrics metrics = new EtcdMetrics();
    RpcMetrics grpc = new RpcMetrics(metrics, false, () -> 0);
    grpc.started(WATCH, "").ended(GrpcCode.CANCELED);
    grpc.started(WATCH, "").ended(GrpcCode.INTERNAL);
    assertThat(page(metrics.registry()))
        .contains("etcd_network_server_stream_failures_total{API=\"watch\",Type=\"receive\"} 1\n");
  }

  @Test
  void namesThatClientsMakeUpDoNotGrowThePage() {
    EtcdMetrics metrics = new EtcdMetrics();
    RpcMetrics grpc = new RpcMetrics(metrics, false, () -> 0);
    for (int i = 0; i < 1000; i++) {
      grpc.started(CHECK, "made-up-" + i).ended(GrpcCode.OK);
    }
    String page = page(metrics.registry());
    assertThat(page.lines().filter(line -> line.startsWith("etcd_server_client_requests_total{")).count())
        .isLessThanOrEqualTo(65);
  }
}
