package dev.kvorum.interop.trial;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Relay;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.S3Server;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An unencrypted backup in an [S3Server]. The members reach the server through a relay. The trial reads with curl.
final class FaultyS3Store implements FaultyStore {
  private static final String PREFIX = "trial";
  private static final Pattern OBJECT = Pattern.compile("<Contents>.*?<Key>" + PREFIX + "/(.+?)</Key>.*?</Contents>");
  private static final Pattern SNAPSHOT_UPLOAD = Pattern.compile("PUT /\\S+\\.snapshot");
  private static final int PARTIAL_UPLOAD_BYTES = 1 << 20;

  private final S3Server server;
  private final Relay relay;
  private volatile boolean isAvailable = true;
  private volatile boolean cutsUploads;
  private volatile boolean hasCutUpload;

  FaultyS3Store(Path directory) throws IOException, InterruptedException {
    this.server = S3Server.start(directory);
    this.relay = new Relay(server.port(), Duration.ZERO, Requests::new);
  }

  /// The bytes of one connection, on their way to the server.
  private final class Requests extends FilterOutputStream {
    private long leftBytes = Long.MAX_VALUE;

    Requests(OutputStream server) {
      super(server);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      if (!isAvailable) {
        throw new IOException("an outage");
      }
      if (cutsUploads && SNAPSHOT_UPLOAD.matcher(new String(bytes, offset, count, ISO_8859_1)).lookingAt()) {
        leftBytes = PARTIAL_UPLOAD_BYTES;
      }
      leftBytes -= count;
      if (leftBytes >= 0) {
        out.write(bytes, offset, count);
      } else {
        hasCutUpload = true;
      }
    }
  }

  @Override
  public String url() {
    return S3Server.url(PREFIX, relay.port());
  }

  @Override
  public Host host() {
    List<String> entry = new ArrayList<>(List.of("env"));
    S3Server.variables().forEach((name, value) -> entry.add(name + "=" + value));
    return new Host(Host.LOOPBACK.address(), entry);
  }

  @Override
  public @Nullable Path keyFile() {
    return null;
  }

  /// An entry of the listing has the object's size, time and MD5 hash.
  @Override
  public SortedMap<String, String> objects() {
    String listing = get("?max-keys=10000", "-");
    Backups.require(listing.contains("<IsTruncated>false"), "the bucket has too many objects for one listing");
    SortedMap<String, String> objects = new TreeMap<>();
    OBJECT.matcher(listing).results().forEach(object -> objects.put(object.group(1), object.group()));
    return objects;
  }

  @Override
  public void download(String name, Path file) {
    get("/" + PREFIX + "/" + name, file.toString());
  }

  private String get(String path, String output) {
    Map<String, String> keys = S3Server.variables();
    return Commands.run(
        "curl", "-q", "-fsS", "--noproxy", "*", "--max-time", "60", "--output", output,
        "--aws-sigv4", "aws:amz:us-east-1:s3",
        "--user", keys.get("AWS_ACCESS_KEY_ID") + ":" + keys.get("AWS_SECRET_ACCESS_KEY"),
        "http://127.0.0.1:" + server.port() + "/" + S3Server.BUCKET + path);
  }

  @Override
  public void setAvailable(boolean isAvailable) {
    this.isAvailable = isAvailable;
  }

  @Override
  public Runnable stall() {
    relay.cut();
    return relay::reconnect;
  }

  @Override
  public Node killDuringUpload(Cluster cluster) {
    hasCutUpload = false;
    cutsUploads = true;
    Await.until("a snapshot is uploaded", () -> hasCutUpload);
    cutsUploads = false;
    Node leader = cluster.leader();
    leader.kill();
    return leader;
  }

  @Override
  public void close() {
    relay.close();
    server.close();
  }
}
