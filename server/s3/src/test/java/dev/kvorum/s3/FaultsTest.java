package dev.kvorum.s3;

import static dev.kvorum.s3.MockEndpoint.STALL;
import static dev.kvorum.s3.MockEndpoint.STORED;
import static dev.kvorum.s3.MockEndpoint.begin;
import static dev.kvorum.s3.MockEndpoint.cut;
import static dev.kvorum.s3.MockEndpoint.error;
import static dev.kvorum.s3.MockEndpoint.listing;
import static dev.kvorum.s3.MockEndpoint.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class FaultsTest {
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final ObjectStore.Content TWO_PARTS = out -> out.write(new byte[Upload.PART_BYTES_MIN + 1]);
  private static final HttpHandler CREATED =
      response(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");

  @AutoClose private final MockEndpoint mock;

  FaultsTest() throws IOException {
    mock = new MockEndpoint();
  }

  private static String read(ObjectStore store) throws IOException {
    try (InputStream in = store.open("a")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void anUploadIsRepeatedWithAPlainBodyAndItsMd5() throws IOException {
    mock.store(error(500, "InternalError"), response(502, "<html>"), STORED).put("a", 1, out -> out.write('a'));
    assertThat(mock.requests).extracting(MockEndpoint.Request::body).containsExactly("a", "a", "a");
    assertThat(mock.requests.getLast().header("Content-MD5")).isEqualTo("DMF1ucDxtqgxw5niaXcmYQ==");
    assertThat(mock.requests.getLast().headers().keySet()).noneMatch(name -> name.matches(".*(checksum|trailer).*"));
  }

  @Test
  void aRequestFailsAfterFourAttempts() {
    assertThatIOException()
        .isThrownBy(() -> mock.store(error(500, "InternalError")).list(""))
        .withMessage("bucket bucket at " + mock.url() + ": InternalError (HTTP 500) Two lines");
    assertThat(mock.requests).hasSize(4);
  }

  @Test
  void aDeadStoreIsAnIoError() {
    mock.variables.put("AWS_ENDPOINT_URL_S3", "http://127.0.0.1:" + Ports.reserve());
    assertThatIOException().isThrownBy(() -> read(mock.store())).withMessageContaining("Connection refused");
  }

  @Test
  void aWrongRegionNamesTheRightOne() {
    S3Store store = mock.store(error(301, "PermanentRedirect", "x-amz-bucket-region", "eu-north-1"));
    assertThatIOException().isThrownBy(() -> store.list("")).withMessageEndingWith("set region=eu-north-1 in the URL");
  }

  @Test
  void aMissingBucketIsNotAMissingObject() {
    assertThatThrownBy(() -> read(mock.store(error(404, "NoSuchBucket"))))
        .isExactlyInstanceOf(IOException.class)
        .hasMessageContaining("NoSuchBucket");
  }

  @Test
  void aWebPageIsNeitherAListingNorAStoredObject() {
    S3Store store = mock.store(response(200, "<html></html>"));
    assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("check the endpoint");
    assertThatIOException().isThrownBy(() -> store.put("a", 0, out -> {})).withMessageContaining("check the endpoint");
  }

  @Test
  void aListingContinuesAfterAnEmptyPageAndOmitsTheFolderMarker() throws IOException {
    S3Store store =
        mock.store(
            listing("<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>"),
            listing(
                "<IsTruncated>false</IsTruncated><Contents><Key>p/</Key><Size>0</Size></Contents>"
                    + "<Contents><Key>p/a</Key><Size>7</Size></Contents>"));
    assertThat(store.list("")).containsExactly(new ObjectStore.Item("a", 7));
    assertThat(mock.requests.getLast().line()).contains("continuation-token=t");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<NextContinuationToken>same</NextContinuationToken>"})
  void aListingThatCannotContinueFails(String token) {
    S3Store store = mock.store(listing("<IsTruncated>true</IsTruncated>" + token));
    assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("continuation token");
  }

  @Test
  void aFullStoreAbortsTheUpload() {
    S3Store store = mock.store(CREATED, STORED, error(507, "StorageFull"));
    assertThatIOException().isThrownBy(() -> store.put("a", 0, TWO_PARTS)).withMessageContaining("StorageFull");
    assertThat(mock.requests.getLast().line()).isEqualTo("DELETE /bucket/p/a?uploadId=u");
  }

  @Test
  void anErrorWithStatus200FailsTheCompletion() {
    S3Store store = mock.store(CREATED, STORED, STORED, error(200, "InvalidPart"));
    assertThatIOException().isThrownBy(() -> store.put("a", 0, TWO_PARTS)).withMessageContaining("InvalidPart");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 48L << 30, 49L << 30, 1L << 40})
  void anObjectFitsIntoTenThousandParts(long hint) {
    assertThat(10_000L * Upload.partBytes(hint)).isGreaterThan(hint + hint / 100 + 1024);
  }

  @Test
  void anUploadThatTheStoreDoesNotReadTimesOut() {
    assertThatIOException()
        .isThrownBy(() -> mock.store(SHORT, STALL).put("a", 1L << 40, out -> out.write(new byte[16 << 20])))
        .withMessageContaining("timed out");
  }

  @Test
  void aStalledDownloadTimesOut() {
    // A response fits the first request and a resumed one, because a busy machine can time out any attempt.
    S3Store store = mock.store(SHORT, begin(206, 5, "", "Content-Range", "bytes 0-4/5"));
    assertThatIOException().isThrownBy(() -> read(store)).withMessageContaining("timed out");
  }

  @Test
  void aDownloadResumesWhileItMakesProgress() throws IOException {
    S3Store store =
        mock.store(
            cut(200, 5, "a", "ETag", "\"1\""),
            cut(206, 4, "b", "Content-Range", "bytes 1-4/5"),
            cut(206, 3, "c", "Content-Range", "bytes 2-4/5"),
            response(206, "de", "Content-Range", "bytes 3-4/5"));
    assertThat(read(store)).isEqualTo("abcde");
    assertThat(mock.requests.getLast().header("Range")).isEqualTo("bytes=3-");
    assertThat(mock.requests.getLast().header("If-Match")).isEqualTo("\"1\"");
  }

  @Test
  void aDownloadWithoutProgressIsNotAShortObject() {
    S3Store store = mock.store(cut(200, 5, "ab"), cut(206, 3, "", "Content-Range", "bytes 2-4/5"));
    assertThatThrownBy(() -> read(store)).isExactlyInstanceOf(IOException.class).hasMessageContaining("byte 2 of 5");
    assertThat(mock.requests).hasSize(4);
  }

  @Test
  void aStoreThatIgnoresTheRangeFailsTheDownload() {
    S3Store store = mock.store(cut(200, 5, "ab"), response(200, "abcde"));
    assertThatIOException().isThrownBy(() -> read(store)).withMessageContaining("cannot resume");
  }

  @Test
  void aShortResponseWithoutALengthIsResumed() throws IOException {
    S3Store store =
        mock.store(
            cut(200, 0, "ab"),
            response(200, "", "Content-Length", "5"),
            response(206, "cde", "Content-Range", "bytes 2-4/5"));
    assertThat(read(store)).isEqualTo("abcde");
  }

  @Test
  void downloadsThatAreClosedEarlyFreeTheirConnections() throws IOException {
    S3Store store = mock.store(begin(200, 5, "ab"));
    for (int i = 0; i < 60; i++) { // the pool has 50
      try (InputStream in = store.open("a")) {
        assertThat(in.read()).isEqualTo('a');
      }
    }
  }

  @Test
  void aRefusedKeyInABatchFailsTheDelete() {
    S3Store store =
        mock.store(response(200, "<DeleteResult><Error><Key>p/a</Key><Code>Denied</Code></Error></DeleteResult>"));
    assertThatIOException().isThrownBy(() -> store.delete(List.of("a"))).withMessageEndingWith("p/a: Denied");
    assertThat(mock.requests.getFirst().header("Content-MD5")).isNotEmpty();
  }

  @Test
  void aBatchHasTheMd5OfItsBodyAndNamesNoVersion() throws IOException, NoSuchAlgorithmException {
    mock.store(response(200, "<DeleteResult/>")).delete(List.of("a"));

    MockEndpoint.Request request = mock.requests.getFirst();
    byte[] md5 = MessageDigest.getInstance("MD5").digest(request.body().getBytes(StandardCharsets.UTF_8));
    assertThat(request.header("Content-MD5")).isEqualTo(Base64.getEncoder().encodeToString(md5));
    assertThat(request.body()).contains("<Key>p/a</Key>").doesNotContain("VersionId");
  }

  @Test
  void anObjectBehindADeleteMarkerIsMissing() {
    S3Store store = mock.store(error(404, "NoSuchKey", "x-amz-delete-marker", "true"));
    assertThatThrownBy(() -> read(store)).isInstanceOf(NoSuchFileException.class);
  }

  @ParameterizedTest
  @CsvSource({"501, NotImplemented", "400, InvalidArgument", "400, ''", "405, MethodNotAllowed"})
  void aStoreThatRefusesTheBatchGetsSingleDeletes(int status, String code) throws IOException {
    mock.store(error(status, code), error(404, "NoSuchKey"), response(204, "")).delete(List.of("a", "b"));
    assertThat(mock.requests)
        .extracting(MockEndpoint.Request::line)
        .containsExactly("POST /bucket?delete", "DELETE /bucket/p/a", "DELETE /bucket/p/b");
  }
}
