package dev.kvorum.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// Reads one object, and resumes after a broken connection. The stream ends only at the object's full size, because
/// callers report a short object as damaged.
final class Download extends InputStream {
  private final BucketClient client;
  private final String key;
  private final @Nullable String tag;
  private final long sizeBytes;
  private ResponseInputStream<GetObjectResponse> body;
  private long position;
  private boolean closed;

  Download(BucketClient client, String key) throws IOException {
    this.client = client;
    this.key = key;
    body = get(GetObjectRequest.builder());
    tag = body.response().eTag();
    try {
      sizeBytes = sizeOf(body.response());
    } catch (IOException e) {
      body.abort();
      throw e;
    }
  }

  private ResponseInputStream<GetObjectResponse> get(GetObjectRequest.Builder request) throws IOException {
    try {
      request.bucket(client.bucket()).key(key);
      // zero: without the SDK's timer for the first read
      return client.call(s3 -> s3.getObject(request.build(), ResponseTransformer.toInputStream(Duration.ZERO)));
    } catch (IOException e) {
      throw Failures.code(e).equals("NoSuchKey") ? new NoSuchFileException(key) : e;
    }
  }

  /// A proxy may remove the length from a response.
  private long sizeOf(GetObjectResponse response) throws IOException {
    Long size = response.contentLength();
    if (size == null) {
      size = client.call(s3 -> s3.headObject(request -> request.bucket(client.bucket()).key(key))).contentLength();
    }
    if (size == null) {
      throw client.failure("the store does not report the size of the object");
    }
    return size;
  }

  @Override
  public int read() throws IOException {
    byte[] one = readNBytes(1);
    return one.length == 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (closed) {
      throw new IOException("the download is closed");
    }
    if (length == 0 || position == sizeBytes) {
      return length == 0 ? 0 : -1;
    }
    for (int attempt = 1; ; attempt++) {
      String reason = "the connection was closed";
      try {
        int count = body.read(bytes, offset, (int) Math.min(length, sizeBytes - position));
        if (count > 0) {
          position += count;
          return count;
        }
      } catch (IOException | RuntimeException e) {
        reason = Failures.reason(e);
      }
      close();
      if (attempt == Limits.ATTEMPTS) {
        throw client.failure("the download stopped at byte " + position + " of " + sizeBytes + ": " + reason);
      }
      resume();
    }
  }

  private void resume() throws IOException {
    body = get(GetObjectRequest.builder().range("bytes=" + position + "-").ifMatch(tag));
    if (!("bytes " + position + "-" + (sizeBytes - 1) + "/" + sizeBytes).equals(body.response().contentRange())) {
      body.abort();
      throw client.failure("the store cannot resume the download at byte " + position + " of " + sizeBytes);
    }
    closed = false;
  }

  @Override
  public void close() throws IOException {
    closed = true;
    if (position < sizeBytes) {
      body.abort(); // closing would read the rest
      return;
    }
    try {
      body.close();
    } catch (IOException | RuntimeException afterTheLastByte) {
      body.abort();
    }
  }
}
