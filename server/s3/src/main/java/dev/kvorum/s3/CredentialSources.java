package dev.kvorum.s3;

import dev.kvorum.api.tls.SecretFiles;
import dev.kvorum.env.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/// Chooses the first source of credentials that is configured. Unlike the SDK's chain, it does not try the next source
/// after a failure: that would hide the error, and could write the backup under another identity.
///
/// @param sts makes a client of the Security Token Service that signs with the given credentials
record CredentialSources(AwsSettings settings, Function<AwsCredentialsProvider, StsClient> sts) {
  private static final String SESSION_NAME = "kvorum-backup";
  private static final String HINT =
      "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_SHARED_CREDENTIALS_FILE or AWS_WEB_IDENTITY_TOKEN_FILE";

  AwsCredentialsProvider choose() {
    if (isSet("AWS_ACCESS_KEY_ID") || isSet("AWS_SECRET_ACCESS_KEY")) {
      return variables();
    }
    if (isSet("AWS_WEB_IDENTITY_TOKEN_FILE")) {
      return webIdentity(
          required("AWS_WEB_IDENTITY_TOKEN_FILE"),
          required("AWS_ROLE_ARN"),
          settings.variable("AWS_ROLE_SESSION_NAME").orElse(SESSION_NAME));
    }
    if (isSet("AWS_PROFILE") || settings.profiles().profile(settings.profileName()).isPresent()) {
      Profile profile = profileNamed(settings, settings.profileName());
      if (Stream.of("aws_access_key_id", "role_arn", "credential_process", "sso_role_name", "login_session")
          .anyMatch(profile.properties()::containsKey)) {
        return profile(profile, new HashSet<>());
      }
    }
    return isSet("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") || isSet("AWS_CONTAINER_CREDENTIALS_FULL_URI")
        ? container()
        : instance();
  }

  private AwsCredentialsProvider variables() {
    return StaticCredentialsProvider.create(
        keys(required("AWS_ACCESS_KEY_ID"), required("AWS_SECRET_ACCESS_KEY"), settings.variable("AWS_SESSION_TOKEN")));
  }

  private AwsCredentialsProvider webIdentity(String tokenFile, String role, String session) {
    return explained(
        "cannot assume the role " + role + " with the web identity token",
        StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
            .stsClient(sts.apply(AnonymousCredentialsProvider.create()))
            .refreshRequest(() -> webIdentityRequest(Path.of(tokenFile), role, session))
            .build());
  }

  /// The SDK's own reader would find a pipe empty at the first renewal.
  private static AssumeRoleWithWebIdentityRequest webIdentityRequest(Path tokenFile, String role, String session) {
    try (InputStream in = SecretFiles.open(tokenFile)) {
      return AssumeRoleWithWebIdentityRequest.builder()
          .webIdentityToken(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip())
          .roleArn(role)
          .roleSessionName(session)
          .build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The SDK would assume a profile's role with a default client, without our region, CA bundle and timeouts.
  private AwsCredentialsProvider profile(Profile profile, Set<String> visited) {
    String role = profile.properties().get("role_arn");
    // A profile with keys may be its own source.
    if (role == null || !visited.add(profile.name())) {
      return profileKeys(profile);
    }
    String session = profile.property("role_session_name").orElse(SESSION_NAME);
    String tokenFile = profile.properties().get("web_identity_token_file");
    if (tokenFile != null) {
      return webIdentity(tokenFile, role, session);
    }
    AwsCredentialsProvider source =
        switch (profile.property("credential_source").orElse("")) {
          case "Environment" -> variables();
          case "EcsContainer" -> container();
          case "Ec2InstanceMetadata" -> instance();
          default -> profile(profileNamed(settings, required(profile, "source_profile")), visited);
        };
    String externalId = profile.properties().get("external_id");
    return explained(
        "cannot assume the role " + role,
        StsAssumeRoleCredentialsProvider.builder()
            .stsClient(sts.apply(source))
            .refreshRequest(request -> request.roleArn(role).roleSessionName(session).externalId(externalId))
            .build());
  }

  private AwsCredentialsProvider profileKeys(Profile profile) {
    String command = profile.properties().get("credential_process");
    if (command != null) {
      return explained(
          "credential_process of the AWS profile " + profile.name(),
          ProcessCredentialsProvider.builder()
              .command(Platform.IS_WINDOWS ? List.of("cmd.exe", "/C", command) : List.of("/bin/sh", "-c", command))
              .build());
    }
    // Each request reads the files, so that new keys need no restart.
    return () -> {
      Profile current = profileNamed(AwsSettings.read(settings.variables()), profile.name());
      return keys(
          required(current, "aws_access_key_id"),
          required(current, "aws_secret_access_key"),
          current.property("aws_session_token"));
    };
  }

  private static AwsCredentialsProvider container() {
    return explained("cannot get the container's credentials", ContainerCredentialsProvider.builder().build());
  }

  private AwsCredentialsProvider instance() {
    if (settings.isTrue("AWS_EC2_METADATA_DISABLED")) {
      throw new SettingsException("no S3 credentials: " + HINT);
    }
    return explained(
        "no S3 credentials: " + HINT + "; the instance metadata service gave none",
        InstanceProfileCredentialsProvider.builder()
            .profileFile(settings.profiles())
            .profileName(settings.profileName())
            .endpoint(settings.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT").orElse(null))
            .build());
  }

  private static AwsCredentialsProvider explained(String context, AwsCredentialsProvider provider) {
    return () -> {
      try {
        return provider.resolveCredentials();
      } catch (RuntimeException e) {
        throw new SettingsException(context + ": " + Failures.reason(e));
      }
    };
  }

  private static AwsCredentials keys(String id, String secret, Optional<String> token) {
    return token.isPresent()
        ? AwsSessionCredentials.create(id, secret, token.get())
        : AwsBasicCredentials.create(id, secret);
  }

  private static Profile profileNamed(AwsSettings settings, String name) {
    return settings.profiles().profile(name)
        .orElseThrow(() -> new SettingsException("the AWS credentials and config files have no profile " + name));
  }

  private boolean isSet(String variable) {
    return settings.variable(variable).isPresent();
  }

  private String required(String variable) {
    return settings.variable(variable)
        .orElseThrow(() -> new SettingsException("incomplete S3 credentials: " + variable + " is not set"));
  }

  private static String required(Profile profile, String property) {
    return profile.property(property)
        .orElseThrow(() -> new SettingsException("the AWS profile " + profile.name() + " has no " + property));
  }
}
