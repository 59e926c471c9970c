package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Other people's clients. `interop/install-clients` installs those of Python and Node.
enum Library {
  GO,
  JETCD,
  ETCD_JAVA,
  PYTHON_ETCD3,
  ETCD3GW,
  NPM_ETCD3;

  boolean takesSeveralEndpoints() {
    return this != PYTHON_ETCD3 && this != ETCD3GW;
  }

  /// The proxies carry only gRPC.
  boolean speaksGrpc() {
    return this != ETCD3GW;
  }

  /// @param root the repository
  /// @param tools what `interop/build-etcd` has built
  /// @param directory for the driver's log
  Driver start(Path root, Path tools, Path directory) {
    Path log = directory.resolve(word(this) + ".log");
    return switch (this) {
      case GO -> new ProcessDriver(List.of(tools + "/twin"), Map.of(), log);
      case JETCD -> new JetcdDriver();
      case ETCD_JAVA -> new EtcdJavaDriver();
      case PYTHON_ETCD3, ETCD3GW ->
          new ProcessDriver(
              List.of("python3", root + "/interop/twin/driver.py", word(this)),
              Map.of("PYTHONPATH", root + "/build/clients/python-etcd", "no_proxy", "127.0.0.1"),
              log);
      case NPM_ETCD3 ->
          new ProcessDriver(
              List.of("node", root + "/interop/twin/driver.js"),
              Map.of("NODE_PATH", root + "/build/clients/node_modules", "no_proxy", "127.0.0.1"),
              log);
    };
  }
}
