package dev.kvorum.s3;

import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.env.store.StoreUrl;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;

/// An [ObjectStore] under a prefix of an S3 bucket.
///
/// The first call loads the SDK and reads the settings. Wrong settings fail that call, and the next call tries again.
public final class S3Store implements ObjectStore {
  private static final int DELETES_PER_REQUEST = 1000;

  /// A store may have no batches, allow only smaller ones, or refuse the CRC that the SDK adds beside `Content-MD5`.
  /// Each vendor has its own error codes for that.
  private static final Set<Integer> BATCH_REFUSALS = Set.of(400, 405, 501);

  private final StoreUrl.Bucket url;
  private final Map<String, String> variables;
  private final Limits limits;
  private volatile @Nullable BucketClient loaded;
  private volatile boolean closed;

  /// `S3Module` in `env` calls this constructor by reflection.
  public S3Store(StoreUrl.Bucket url, Map<String, String> variables) {
    this(url, variables, Limits.DEFAULT);
  }

  S3Store(StoreUrl.Bucket url, Map<String, String> variables, Limits limits) {
    this.url = url;
    this.variables = Map.copyOf(variables);
    this.limits = limits;
  }

  private synchronized BucketClient client() throws IOException {
    if (loaded == null && !closed) {
      try {
        loaded = new BucketClient(url, AwsSettings.read(variables), limits);
      } catch (RuntimeException e) {
        throw Failures.of("bucket " + url.name(), e);
      }
    }
    BucketClient client = loaded;
    if (client == null || closed) {
      close(); // an earlier call may have come before the client existed
      throw new IOException("the store is closed");
    }
    return client;
  }

  @Override
  public List<Item> list(String directory) throws IOException {
    BucketClient client = client();
    String prefix = url.prefix() + directory;
    ListObjectsV2Request.Builder request = ListObjectsV2Request.builder().bucket(url.name()).prefix(prefix);
    Map<String, Long> sizes = new TreeMap<>();
    Set<String> tokens = new HashSet<>();
    while (true) {
      ListObjectsV2Response page = client.call(s3 -> s3.listObjectsV2(request.delimiter("/").build()));
      if (!isListing(page, prefix)) {
        throw client.failure("the response is not an S3 listing; check the endpoint and path-style");
      }
      page.contents().forEach(object -> sizes.put(object.key().substring(prefix.length()), object.size()));
      page.commonPrefixes().forEach(common -> sizes.put(common.prefix().substring(prefix.length()), 0L));
      if (!page.isTruncated()) {
        sizes.remove(""); // the object with which a web console marks a folder
        return sizes.entrySet().stream().map(entry -> new Item(entry.getKey(), entry.getValue())).toList();
      }
      // The SDK's paginator would return an incomplete listing, or never end.
      if (page.nextContinuationToken() == null || !tokens.add(page.nextContinuationToken())) {
        throw client.failure("a truncated listing has no new continuation token");
      }
      request.continuationToken(page.nextContinuationToken());
    }
  }

  private static boolean isListing(ListObjectsV2Response page, String prefix) {
    Stream<String> keys = page.contents().stream().map(S3Object::key);
    return page.isTruncated() != null
        && page.contents().stream().allMatch(object -> object.size() != null)
        && Stream.concat(keys, page.commonPrefixes().stream().map(CommonPrefix::prefix))
            .allMatch(key -> key != null && key.startsWith(prefix));
  }

  @Override
  public InputStream open(String name) throws IOException {
    return new Download(client(), url.prefix() + name);
  }

  @Override
  public void put(String name, long sizeHintBytes, Content content) throws IOException {
    new Upload(client(), url.prefix() + name, sizeHintBytes, limits).run(content);
  }

  @Override
  public void delete(List<String> names) throws IOException {
    List<String> keys = names.stream().map(name -> url.prefix() + name).toList();
    for (int from = 0; from < keys.size(); from += DELETES_PER_REQUEST) {
      List<String> batch = keys.subList(from, Math.min(keys.size(), from + DELETES_PER_REQUEST));
      try {
        deleteBatch(batch);
      } catch (IOException e) {
        if (!BATCH_REFUSALS.contains(Failures.status(e))) {
          throw e;
        }
        deleteEach(batch);
      }
    }
  }

  private void deleteBatch(List<String> keys) throws IOException {
    List<ObjectIdentifier> objects = keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
    DeleteObjectsRequest request =
        DeleteObjectsRequest.builder().bucket(url.name()).delete(batch -> batch.objects(objects).quiet(true)).build();
    for (S3Error error : client().call(s3 -> s3.deleteObjects(request)).errors()) {
      if (!"NoSuchKey".equals(error.code())) {
        throw client().failure(error.key() + ": " + error.code() + " " + Objects.toString(error.message(), ""));
      }
    }
  }

  private void deleteEach(List<String> keys) throws IOException {
    for (String key : keys) {
      try {
        client().call(s3 -> s3.deleteObject(request -> request.bucket(url.name()).key(key)));
      } catch (IOException e) {
        if (!Failures.code(e).equals("NoSuchKey")) {
          throw e;
        }
      }
    }
  }

  @Override
  public void discardUploads(String directory) throws IOException {
    BucketClient client = client();
    String prefix = url.prefix() + directory;
    ListMultipartUploadsRequest.Builder request = ListMultipartUploadsRequest.builder().bucket(url.name());
    Set<String> markers = new HashSet<>();
    ListMultipartUploadsResponse page;
    do {
      page = client.call(s3 -> s3.listMultipartUploads(request.prefix(prefix).build()));
      for (MultipartUpload upload : page.uploads()) {
        String key = upload.key();
        if (key != null && key.substring(0, key.lastIndexOf('/') + 1).equals(prefix)) {
          Upload.abort(client, key, upload.uploadId());
        }
      }
      request.keyMarker(page.nextKeyMarker()).uploadIdMarker(page.nextUploadIdMarker());
    } while (Boolean.TRUE.equals(page.isTruncated()) && markers.add(page.nextKeyMarker() + page.nextUploadIdMarker()));
  }

  @Override
  public void close() {
    closed = true;
    BucketClient client = loaded;
    if (client != null) {
      client.close();
    }
  }
}
