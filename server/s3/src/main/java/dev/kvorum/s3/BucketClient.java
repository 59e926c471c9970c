package dev.kvorum.s3;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.env.store.StoreUrl;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;

/// The configured SDK for one bucket. Thread-safe.
final class BucketClient implements AutoCloseable {
  private final String bucket;
  private final AwsSettings settings;
  private final Limits limits;
  private final Region region;
  private final String place;
  private final SdkHttpClient http;
  private final List<StsClient> stsClients = new ArrayList<>();
  private final S3Client s3;

  /// Makes no request.
  ///
  /// @throws RuntimeException if the settings are wrong
  BucketClient(StoreUrl.Bucket url, AwsSettings settings, Limits limits) {
    this.bucket = url.name();
    this.settings = settings;
    this.limits = limits;
    region = Region.of(Objects.requireNonNullElseGet(url.region(), settings::region));
    URI endpoint = url.endpoint() != null ? url.endpoint() : settings.endpoint("s3").orElse(null);
    place = "bucket " + bucket + (endpoint == null ? " in " + region : " at " + endpoint);
    http = httpClient(settings, limits);
    try {
      s3 =
          configured(S3Client.builder().httpClient(http), endpoint)
              .credentialsProvider(new CredentialSources(settings, this::stsClient).choose())
              .forcePathStyle(Objects.requireNonNullElse(url.pathStyle(), endpoint != null))
              // Other vendors refuse the SDK's chunked bodies and CRC trailers, and require Content-MD5.
              .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .addPlugin(LegacyMd5Plugin.create())
              .build();
    } catch (RuntimeException e) {
      stsClients.forEach(StsClient::close);
      http.close();
      throw e;
    }
  }

  private static SdkHttpClient httpClient(AwsSettings settings, Limits limits) {
    ProxyRoutes routes = new ProxyRoutes(settings.variables());
    TrustManager trust = new Verifier((chain, host) -> roots(settings).checkServer(chain, host));
    return Apache5HttpClient.builder()
        .connectionTimeout(limits.timeout().dividedBy(4)) // leaves time for the host's other addresses
        .socketTimeout(limits.timeout())
        .expectContinueEnabled(false)
        .proxyConfiguration(
            ProxyConfiguration.builder().useEnvironmentVariableValues(false).useSystemPropertyValues(false).build())
        .httpRoutePlanner(routes)
        .credentialsProvider(routes)
        .tlsTrustManagersProvider(() -> new TrustManager[] {trust})
        .build();
  }

  /// Called for each handshake, so that a new bundle needs no restart.
  private static Authorities roots(AwsSettings settings) throws CertificateException {
    Optional<Path> bundle = settings.caBundle();
    try {
      return bundle.isEmpty() ? Authorities.ofSystem() : Authorities.of(PemFiles.read(bundle.get()));
    } catch (IOException e) {
      throw new CertificateException("cannot read the CA bundle: " + e.getMessage(), e);
    }
  }

  private StsClient stsClient(AwsCredentialsProvider credentials) {
    URI endpoint = settings.endpoint("sts").orElse(null);
    stsClients.add(configured(StsClient.builder().httpClient(http), endpoint).credentialsProvider(credentials).build());
    return stsClients.getLast();
  }

  private <B extends AwsClientBuilder<B, ?>> B configured(B builder, @Nullable URI endpoint) {
    return builder
        .region(region)
        .endpointOverride(endpoint)
        .defaultsMode(DefaultsMode.STANDARD) // the mode "auto" would ask the instance metadata service
        .overrideConfiguration(
            options ->
                options
                    .defaultProfileFile(settings.profiles())
                    .defaultProfileName(settings.profileName())
                    .apiCallAttemptTimeout(limits.timeout())
                    .retryStrategy(retries()));
  }

  private RetryStrategy retries() {
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(Limits.ATTEMPTS)
        .backoffStrategy(BackoffStrategy.exponentialDelayHalfJitter(limits.backoff(), limits.timeout()))
        .circuitBreakerEnabled(false) // an outage would use up the retries that the snapshot after it needs
        .build();
  }

  String bucket() {
    return bucket;
  }

  /// The SDK reports failures with many kinds of unchecked exceptions.
  <T> T call(Function<S3Client, T> request) throws IOException {
    try {
      return request.apply(s3);
    } catch (RuntimeException e) {
      throw Failures.of(place, e);
    }
  }

  IOException failure(String reason) {
    return Failures.of(place, new IOException(reason));
  }

  /// Running calls fail.
  @Override
  public void close() {
    http.close();
    stsClients.forEach(StsClient::close);
    s3.close();
  }
}
