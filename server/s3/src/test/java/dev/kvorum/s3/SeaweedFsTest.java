package dev.kvorum.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.env.store.StoreUrl;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/// The store against a real server that checks signatures.
@CiTier
@Timeout(120)
class SeaweedFsTest {
  private static S3Server server;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = S3Server.start(directory);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static S3Store store(String prefix) throws ParseException {
    return store(server.url(prefix), S3Server.variables());
  }

  private static S3Store store(String url, Map<String, String> variables) throws ParseException {
    return new S3Store((StoreUrl.Bucket) StoreUrl.parse(url), variables);
  }

  private static void putAndRead(ObjectStore store, String name, int size) throws IOException {
    byte[] content = new byte[size];
    for (int i = 0; i < size; i++) {
      content[i] = (byte) (i % 251);
    }
    store.put(name, size, out -> out.write(content));
    try (InputStream in = store.open(name)) {
      assertThat(Arrays.mismatch(in.readAllBytes(), content)).isEqualTo(-1);
    }
  }

  private static List<String> unfinishedUploads(String prefix) throws Exception {
    StoreUrl.Bucket url = (StoreUrl.Bucket) StoreUrl.parse(server.url(""));
    try (BucketClient client = new BucketClient(url, AwsSettings.read(S3Server.variables()), Limits.DEFAULT)) {
      return client.call(s3 -> s3.listMultipartUploads(request -> request.bucket(url.name()).prefix(prefix)))
          .uploads().stream().map(MultipartUpload::key).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, Upload.PART_BYTES_MIN, Upload.PART_BYTES_MIN + 1, 2 * Upload.PART_BYTES_MIN})
  void anObjectIsReadAsItWasWritten(int size) throws Exception {
    try (S3Store store = store("size-" + size)) {
      putAndRead(store, "object", size);
      assertThat(store.list("")).containsExactly(new ObjectStore.Item("object", size));
    }
  }

  @Test
  void aListingShowsOneLevelBelowThePrefix() throws Exception {
    try (S3Store store = store("a%20b+%C3%A4&");
        S3Store neighbor = store("a%20b+%C3%A4&2")) {
      for (String name : List.of("c", "b/1", "b/2/x", "a")) {
        putAndRead(store, name, 1);
      }
      putAndRead(neighbor, "d", 1);
      assertThat(store.list("")).extracting(ObjectStore.Item::name).containsExactly("a", "b/", "c");
      assertThat(store.list("b/")).extracting(ObjectStore.Item::name).containsExactly("1", "2/");
      assertThat(store.list("absent/")).isEmpty();
      assertThatThrownBy(() -> store.open("absent")).isInstanceOf(NoSuchFileException.class);
    }
  }

  @Test
  void sixteenThreadsFillMoreThanAPageAndMoreThanABatchIsDeleted() throws Exception {
    List<String> names = IntStream.range(1000, 2010).mapToObj(Integer::toString).toList();
    try (S3Store store = store("many");
        ExecutorService threads = Executors.newFixedThreadPool(16, Thread.ofVirtual().factory())) {
      List<Callable<String>> tasks = new ArrayList<>();
      for (String name : names) {
        tasks.add(
            () -> {
              putAndRead(store, name, 10);
              return name;
            });
      }
      for (Future<String> task : threads.invokeAll(tasks)) {
        task.get();
      }
      assertThat(store.list("")).extracting(ObjectStore.Item::name).isEqualTo(names);
      store.delete(names.subList(1, names.size()));
      store.delete(List.of("absent"));
      assertThat(store.list("")).extracting(ObjectStore.Item::name).containsExactly("1000");
    }
  }

  @Test
  void aFailedUploadLeavesNothing() throws Exception {
    IOException failure = new IOException("the source failed");
    ObjectStore.Content content =
        out -> {
          out.write(new byte[Upload.PART_BYTES_MIN + 1]);
          throw failure;
        };
    try (S3Store store = store("failed")) {
      assertThatThrownBy(() -> store.put("object", 0, content)).isSameAs(failure);
      assertThat(store.list("")).isEmpty();
      assertThat(unfinishedUploads("failed/")).isEmpty();
    }
  }

  @Test
  void theUploadsOfAStoppedMemberAreDiscardedInOneDirectory() throws Exception {
    for (String name : List.of("a/object", "b/object")) {
      S3Store stopped = store("stopped");
      ObjectStore.Content content =
          out -> {
            out.write(new byte[Upload.PART_BYTES_MIN + 1]);
            stopped.close();
          };
      assertThatIOException().isThrownBy(() -> stopped.put(name, 0, content));
    }
    assertThat(unfinishedUploads("stopped/")).hasSize(2);
    try (S3Store store = store("stopped")) {
      store.discardUploads("a/");
    }
    assertThat(unfinishedUploads("stopped/")).containsExactly("stopped/b/object");
  }

  @ParameterizedTest
  @CsvSource({"AWS_ACCESS_KEY_ID, InvalidAccessKeyId", "AWS_SECRET_ACCESS_KEY, SignatureDoesNotMatch"})
  void wrongCredentialsAreNamedInOneLine(String variable, String code) throws Exception {
    Map<String, String> variables = new HashMap<>(S3Server.variables());
    variables.put(variable, "wrong");
    try (S3Store store = store(server.url(""), variables)) {
      String line = "bucket backups at http://127.0.0.1:\\d+: " + code + " .*; check the credentials";
      assertThatIOException().isThrownBy(() -> store.list("")).withMessageMatching(line);
      assertThatIOException().isThrownBy(() -> putAndRead(store, "a", Upload.PART_BYTES_MIN)).withMessageMatching(line);
    }
  }

  @Test
  void aMissingBucketIsNotAnEmptyStore() throws Exception {
    try (S3Store store = store(server.url("p").replace(S3Server.BUCKET, "absent"), S3Server.variables())) {
      assertThatIOException().isThrownBy(() -> store.list("")).withMessageMatching("bucket absent .*NoSuchBucket.*");
    }
  }
}
