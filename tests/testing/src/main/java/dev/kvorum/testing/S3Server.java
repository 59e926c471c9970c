package dev.kvorum.testing;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// SeaweedFS on loopback, with one bucket and one user. `.ci/install` installs it, so a test that uses it is a
/// [CiTier] or [LongTier] test.
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";

  private static final String IDENTITIES =
      """
      {"identities": [{"name": "test", "actions": ["Read", "Write", "List"],
        "credentials": [{"accessKey": "test-key", "secretKey": "test-secret"}]}]}
      """;

  private final int port = Ports.reserve();
  private final int filerPort = Ports.reserve();
  private final int masterPort = Ports.reserve();
  private final Path log;
  private final Process process;

  private S3Server(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("s3.json"), IDENTITIES);
    Path installed = Repository.root().resolve("build/seaweedfs/bin/weed");
    List<String> command =
        new ArrayList<>(
            List.of(
                Files.exists(installed) ? installed.toString() : "weed", "-logtostderr", "server", "-dir=.",
                "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
                "-master.volumeSizeLimitMB=1024", "-volume.max=64", "-volume.minFreeSpace=0",
                "-filer.port=" + filerPort, "-filer.localSocket=filer.sock", "-s3", "-s3.port=" + port,
                "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock"));
    for (String service : List.of("master", "volume", "filer", "s3")) {
      command.add("-" + service + ".port.grpc=" + Ports.reserve());
    }
    command.addAll(List.of("-master.port=" + masterPort, "-volume.port=" + Ports.reserve()));
    log = directory.resolve("weed.log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().clear();
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /// Returns when the bucket accepts objects.
  ///
  /// @param directory for the data and the log
  public static S3Server start(Path directory) throws IOException, InterruptedException {
    S3Server server = new S3Server(directory);
    server.await("POST", server.filerPort, "/buckets/" + BUCKET + "/", HttpURLConnection.HTTP_CREATED);
    server.await("GET", server.masterPort, "/dir/assign?collection=" + BUCKET, HttpURLConnection.HTTP_OK);
    server.await("GET", server.port, "/" + BUCKET, HttpURLConnection.HTTP_FORBIDDEN);
    return server;
  }

  private void await(String method, int port, String path, int status) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!answers(method, URI.create("http://127.0.0.1:" + port + path), status)) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
        close();
        throw new IOException("SeaweedFS did not start:\n" + Files.readString(log));
      }
    }
  }

  private static boolean answers(String method, URI url, int status) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setReadTimeout(60_000);
    try {
      return connection.getResponseCode() == status;
    } catch (IOException notListening) {
      return false;
    } finally {
      connection.disconnect();
    }
  }

  public int port() {
    return port;
  }

  /// A value for `--backup-url`.
  public String url(String prefix) {
    return url(prefix, port);
  }

  /// The same for another loopback port, such as that of a proxy that injects faults.
  public static String url(String prefix, int port) {
    return "s3://" + BUCKET + "/" + prefix + "?endpoint=http://127.0.0.1:" + port + "&region=us-east-1&path-style=true";
  }

  /// The environment of a client: the user's keys, and no other source of credentials.
  public static Map<String, String> variables() {
    return Map.of(
        "AWS_ACCESS_KEY_ID", "test-key",
        "AWS_SECRET_ACCESS_KEY", "test-secret",
        "AWS_SESSION_TOKEN", "",
        "AWS_PROFILE", "",
        "AWS_CONFIG_FILE", "/dev/null",
        "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
        "AWS_EC2_METADATA_DISABLED", "true");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
