package dev.kvorum.ctl;

import dev.kvorum.cli.CommandReference;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class EtcdctlReferenceTest {
  private static final String INTRODUCTION =
      """
      `etcdctl` reads and writes the keys of a running cluster, and manages its members. Each [global flag]\
      (#global-flags) is also an environment variable: `--dial-timeout` is `ETCDCTL_DIAL_TIMEOUT`. Setting both is an \
      error.

      Only Kvorum's `etcdctl` has [`history`, `diff` and `revert`](../operating/undo.md), [`export` and `import`]\
      (../operating/export.md), [`doctor`](../operating/doctor.md), [`du` and `top`](../operating/du-and-top.md), and \
      [`cluster`](../operating/recovery.md).
      """;

  @Test
  void thePageIsUpToDate() throws IOException {
    CommandReference.of(Main.tool(), INTRODUCTION).check();
  }
}
