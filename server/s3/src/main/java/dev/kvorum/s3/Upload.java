package dev.kvorum.s3;

import dev.kvorum.env.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/// Writes one object, and holds one part in memory. An object that fits into a part takes a single request.
final class Upload extends OutputStream {
  /// The smallest part that S3 accepts.
  static final int PART_BYTES_MIN = 5 << 20;

  /// S3 accepts 10,000 parts. The rest is for an object that exceeds its size hint.
  private static final int PLANNED_PARTS_MAX = 9_800;

  private final BucketClient client;
  private final String bucket;
  private final String key;
  private final Limits limits;
  private final int partBytes;
  private final List<CompletedPart> parts = new ArrayList<>();
  private byte[] buffer = new byte[8192];
  private int size;
  private @Nullable String uploadId;

  /// A stream around this one writes again when it is closed. That must not repeat the failed request.
  private boolean failed;

  Upload(BucketClient client, String key, long sizeHintBytes, Limits limits) {
    this.client = client;
    this.bucket = client.bucket();
    this.key = key;
    this.limits = limits;
    this.partBytes = partBytes(sizeHintBytes);
  }

  static int partBytes(long sizeHintBytes) {
    return Math.clamp(sizeHintBytes / PLANNED_PARTS_MAX, PART_BYTES_MIN, 1 << 30);
  }

  void run(ObjectStore.Content content) throws IOException {
    try {
      content.writeTo(this);
      finish();
    } catch (IOException | RuntimeException e) {
      try {
        if (uploadId != null) {
          abort(client, key, uploadId);
        }
      } catch (IOException leftForDiscardUploads) {
        e.addSuppressed(leftForDiscardUploads);
      }
      throw e;
    }
  }

  /// An upload that has ended is no error.
  static void abort(BucketClient client, String key, String id) throws IOException {
    try {
      client.call(s3 -> s3.abortMultipartUpload(request -> request.bucket(client.bucket()).key(key).uploadId(id)));
    } catch (IOException e) {
      if (!Failures.code(e).equals("NoSuchUpload")) {
        throw e;
      }
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int written = 0; written < length; ) {
      if (size == partBytes) {
        sendPart();
      } else if (size == buffer.length) {
        buffer = Arrays.copyOf(buffer, (int) Math.min(partBytes, 4L * size));
      }
      int count = Math.min(length - written, buffer.length - size);
      System.arraycopy(bytes, offset + written, buffer, size, count);
      size += count;
      written += count;
    }
  }

  private void sendPart() throws IOException {
    if (failed) {
      throw client.failure("an earlier part of the upload has failed");
    }
    failed = true;
    if (uploadId == null) {
      uploadId = client.call(s3 -> s3.createMultipartUpload(request -> request.bucket(bucket).key(key))).uploadId();
      if (uploadId == null) {
        throw client.failure("the store returned no ID for a multipart upload");
      }
    }
    int number = parts.size() + 1;
    UploadPartRequest request =
        UploadPartRequest.builder().bucket(bucket).key(key).uploadId(uploadId).partNumber(number)
            .contentMD5(md5())
            .overrideConfiguration(options -> options.apiCallAttemptTimeout(limits.uploadTimeout(size)))
            .build();
    String tag = client.call(s3 -> s3.uploadPart(request, body())).eTag();
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    size = 0;
    failed = false;
  }

  private void finish() throws IOException {
    if (uploadId == null && !failed) {
      sendWhole();
      return;
    }
    sendPart();
    CompleteMultipartUploadRequest request =
        CompleteMultipartUploadRequest.builder().bucket(bucket).key(key).uploadId(uploadId)
            .multipartUpload(upload -> upload.parts(parts))
            .overrideConfiguration(options -> options.apiCallAttemptTimeout(limits.completionTimeout()))
            .build();
    requireTag(client.call(s3 -> s3.completeMultipartUpload(request)).eTag());
  }

  private void sendWhole() throws IOException {
    PutObjectRequest request =
        PutObjectRequest.builder().bucket(bucket).key(key)
            .contentMD5(md5())
            .overrideConfiguration(options -> options.apiCallAttemptTimeout(limits.uploadTimeout(size)))
            .build();
    requireTag(client.call(s3 -> s3.putObject(request, body())).eTag());
  }

  /// The SDK takes any status 200 for success, also that of a proxy's maintenance page.
  private void requireTag(@Nullable String tag) throws IOException {
    if (tag == null) {
      throw client.failure("the response to an upload has no ETag; check the endpoint");
    }
  }

  /// Unlike `RequestBody.fromBytes`, this makes no copy.
  private RequestBody body() {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(buffer, 0, size), size, "application/octet-stream");
  }

  private String md5() throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(buffer, 0, size);
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("uploads to S3 need MD5, which this Java runtime lacks", e);
    }
  }
}
