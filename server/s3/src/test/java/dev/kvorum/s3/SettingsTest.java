package dev.kvorum.s3;

import static dev.kvorum.s3.MockEndpoint.EMPTY_LISTING;
import static dev.kvorum.s3.MockEndpoint.STORED;
import static dev.kvorum.s3.MockEndpoint.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpHandler;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.env.store.StoreUrl;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class SettingsTest {
  @AutoClose private final MockEndpoint mock;
  private final Path directory;

  SettingsTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    mock = new MockEndpoint();
    mock.variables.remove("AWS_ACCESS_KEY_ID");
    mock.variables.remove("AWS_SECRET_ACCESS_KEY");
  }

  private void file(String variable, String content) throws IOException {
    mock.variables.put(variable, Files.writeString(directory.resolve(variable), content).toString());
  }

  /// A second opening of this pipe would wait for ever.
  private void pipe(String variable, String content) throws IOException, InterruptedException {
    Path pipe = directory.resolve(variable);
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.writeString(pipe, content)));
    mock.variables.put(variable, pipe.toString());
  }

  private static String profile(String header, String key) {
    return "[" + header + "]\naws_access_key_id = " + key + "\naws_secret_access_key = secret\n";
  }

  private static HttpHandler session(String action, String key, Duration life) {
    return response(
        200,
        """
        <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%2$s</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
        <SessionToken>token</SessionToken><Expiration>%3$s</Expiration></Credentials></%1$sResult></%1$sResponse>
        """.formatted(action, key, Instant.now().plus(life)));
  }

  private String signature(ObjectStore store) throws IOException {
    store.list("");
    return mock.requests.getLast().header("Authorization");
  }

  @Test
  void variablesComeBeforeFiles() throws IOException {
    file("AWS_CONFIG_FILE", profile("default", "file") + "region = other");
    mock.variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "key\n", "AWS_SECRET_ACCESS_KEY", "s"));
    mock.variables.putAll(Map.of("AWS_SESSION_TOKEN", "token", "AWS_DEFAULT_REGION", "north"));
    assertThat(signature(mock.store(EMPTY_LISTING))).contains("=key/", "/north/s3/");
    assertThat(mock.requests.getLast().header("X-Amz-Security-Token")).isEqualTo("token");
  }

  @Test
  void theUrlComesBeforeVariables() throws IOException {
    mock.variables.putAll(S3Server.variables());
    mock.variables.putAll(Map.of("AWS_REGION", "other", "AWS_ENDPOINT_URL_S3", "http://127.0.0.1:" + Ports.reserve()));
    StoreUrl.Bucket url = new StoreUrl.Bucket("bucket", "", URI.create(mock.url()), "south", null);
    assertThat(signature(mock.store(url, Limits.DEFAULT, EMPTY_LISTING))).contains("/south/s3/");
  }

  @Test
  void aProfileGivesEndpoints() throws IOException {
    mock.variables.remove("AWS_ENDPOINT_URL");
    file(
        "AWS_CONFIG_FILE",
        "[default]\nendpoint_url = http://all\nservices = s\n[services s]\ns3 =\n  endpoint_url = http://s3\n");
    assertThat(AwsSettings.read(mock.variables).endpoint("s3")).contains(URI.create("http://s3"));
    assertThat(AwsSettings.read(mock.variables).endpoint("sts")).contains(URI.create("http://all"));
  }

  @Test
  void aCredentialsFileCanAppearAndChangeWithoutARestart() throws IOException {
    mock.variables.put("AWS_PROFILE", "etcd");
    file("AWS_CONFIG_FILE", "[profile etcd]\nregion = west");
    file("AWS_SHARED_CREDENTIALS_FILE", "");
    S3Store store = mock.store(EMPTY_LISTING);
    assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("no S3 credentials");
    for (String key : List.of("first", "second")) {
      file("AWS_SHARED_CREDENTIALS_FILE", profile("default", "other") + profile("etcd", key));
      assertThat(signature(store)).contains("=" + key + "/", "/west/s3/");
    }
  }

  @Test
  void aProfileAssumesARole() throws IOException {
    file("AWS_CONFIG_FILE", profile("profile base", "base") + "[default]\nrole_arn = backup\nsource_profile = base");
    assertThat(signature(mock.store(session("AssumeRole", "role", Duration.ofHours(1)), EMPTY_LISTING)))
        .contains("=role/");
    assertThat(mock.requests.getFirst().header("Authorization")).contains("=base/", "/sts/");
  }

  @Test
  void aProfileRunsAProcess() throws IOException {
    file(
        "AWS_CONFIG_FILE",
        """
        [default]
        credential_process = echo '{"Version": 1, "AccessKeyId": "process", "SecretAccessKey": "s"}'
        """);
    assertThat(signature(mock.store(EMPTY_LISTING))).contains("=process/");
  }

  @Test
  void aWebIdentityIsRenewedWithTheCurrentToken() throws IOException {
    mock.variables.put("AWS_ROLE_ARN", "backup");
    file("AWS_WEB_IDENTITY_TOKEN_FILE", "old");
    S3Store store =
        mock.store(
            session("AssumeRoleWithWebIdentity", "first", Duration.ofSeconds(59)), EMPTY_LISTING,
            session("AssumeRoleWithWebIdentity", "second", Duration.ofHours(1)), EMPTY_LISTING);
    assertThat(signature(store)).contains("=first/");
    file("AWS_WEB_IDENTITY_TOKEN_FILE", "new");
    assertThat(signature(store)).contains("=second/");
    assertThat(signature(store)).contains("=second/");
    assertThat(mock.requests).hasSize(5);
    assertThat(mock.requests.get(2).body()).contains("RoleArn=backup", "WebIdentityToken=new");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void filesMayBePipes() throws Exception {
    pipe("AWS_CONFIG_FILE", "[default]\nregion = west");
    pipe("AWS_SHARED_CREDENTIALS_FILE", profile("default", "piped"));
    S3Store keys = mock.store(EMPTY_LISTING);
    assertThat(List.of(signature(keys), signature(keys))).allMatch(each -> each.matches(".*=piped/.*/west/s3/.*"));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aWebIdentityFromAPipeIsRenewed() throws Exception {
    mock.variables.put("AWS_ROLE_ARN", "backup");
    pipe("AWS_WEB_IDENTITY_TOKEN_FILE", "piped\n");
    S3Store store =
        mock.store(
            session("AssumeRoleWithWebIdentity", "first", Duration.ofSeconds(59)), EMPTY_LISTING,
            session("AssumeRoleWithWebIdentity", "second", Duration.ofHours(1)), EMPTY_LISTING);
    assertThat(signature(store)).contains("=first/");
    assertThat(signature(store)).contains("=second/");
    assertThat(mock.requests.get(2).body()).contains("WebIdentityToken=piped");
  }

  @Test
  void aRefusedWebIdentityDoesNotFallBackToAnotherSource() throws IOException {
    mock.variables.put("AWS_ROLE_ARN", "backup");
    file("AWS_WEB_IDENTITY_TOKEN_FILE", "token");
    file("AWS_SHARED_CREDENTIALS_FILE", profile("default", "other"));
    S3Store store =
        mock.store(response(403, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>"));
    assertThatIOException()
        .isThrownBy(() -> store.list(""))
        .withMessageContaining("cannot assume the role backup with the web identity token: AccessDenied");
    assertThat(mock.requests).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_ACCESS_KEY_ID, key, AWS_SECRET_ACCESS_KEY is not set",
    "AWS_WEB_IDENTITY_TOKEN_FILE, /token, AWS_ROLE_ARN is not set",
    "AWS_PROFILE, absent, no profile absent",
    "AWS_ENDPOINT_URL_S3, 127.0.0.1, AWS_ENDPOINT_URL_S3 must be an http"
  })
  void aWrongSettingIsNamed(String variable, String value, String reason) {
    mock.variables.put(variable, value);
    S3Store store = mock.store(EMPTY_LISTING);
    assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining(reason);
    assertThat(mock.requests).isEmpty();
  }

  @Test
  void aProxyGetsItsPasswordAndTheBucketInTheHostName() throws IOException {
    mock.variables.putAll(S3Server.variables());
    mock.variables.put("HTTP_PROXY", mock.url().replace("//", "//user:pass@"));
    StoreUrl.Bucket url = new StoreUrl.Bucket("bucket", "", URI.create("http://s3.invalid"), null, false);
    mock.store(url, Limits.DEFAULT, response(407, "", "Proxy-Authenticate", "Basic realm=\"r\""), STORED)
        .put("a", 1, out -> out.write('a'));
    assertThat(mock.requests.getLast().line()).matches("PUT http://bucket.s3.invalid(:80)?/a");
    assertThat(mock.requests.getLast().header("Proxy-Authorization")).isEqualTo("Basic dXNlcjpwYXNz");
    assertThat(mock.requests.getLast().body()).isEqualTo("a");
  }
}
