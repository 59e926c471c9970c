package dev.kvorum.s3;

import dev.kvorum.env.FailureReason;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Turns the SDK's exceptions into one line for an operator.
final class Failures {
  private static final int REASON_CHARS_MAX = 600;

  private Failures() {}

  /// @param place the bucket and its endpoint
  static IOException of(String place, Exception failure) {
    String hint = failure instanceof S3Exception refusal ? hint(refusal) : "";
    return new IOException(place + ": " + reason(failure) + hint, failure);
  }

  /// The error code of S3 for a result of [#of]; empty if there is none.
  static String code(IOException failure) {
    return failure.getCause() instanceof S3Exception refusal ? code(refusal) : "";
  }

  /// The HTTP status for a result of [#of]; 0 if the store has not refused the request.
  static int status(IOException failure) {
    return failure.getCause() instanceof S3Exception refusal ? refusal.statusCode() : 0;
  }

  private static String code(AwsServiceException refusal) {
    return refusal.awsErrorDetails() == null ? "" : Objects.toString(refusal.awsErrorDetails().errorCode(), "");
  }

  static String reason(Throwable failure) {
    String reason =
        switch (failure) {
          case AwsServiceException e when !code(e).isEmpty() ->
              code(e) + " (HTTP " + e.statusCode() + ") " + Objects.toString(e.awsErrorDetails().errorMessage(), "");
          case AwsServiceException e -> "HTTP " + e.statusCode();
          case ApiCallAttemptTimeoutException e -> "the request timed out";
          case SocketTimeoutException e -> "the request timed out";
          case UnknownHostException e -> "unknown host " + e.getMessage();
          case IOException e when e.getMessage() != null -> FailureReason.sentence(e);
          default -> {
            Throwable cause = failure.getCause();
            yield cause != null ? reason(cause) : Objects.toString(failure.getMessage(), failure.toString());
          }
        };
    String line = reason.replaceAll("[\\s\\p{Cntrl}]+", " ").replaceFirst("[. ]+$", "");
    return line.substring(0, Math.min(line.length(), REASON_CHARS_MAX));
  }

  private static String hint(S3Exception refusal) {
    String code = code(refusal);
    if (refusal.statusCode() / 100 == 3 || code.matches("AuthorizationHeaderMalformed|IllegalLocationConstraint.*")) {
      return Optional.ofNullable(refusal.awsErrorDetails())
          .map(AwsErrorDetails::sdkHttpResponse)
          .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
          .map(region -> "; set region=" + region + " in the URL")
          .orElse("; check the region and the endpoint");
    }
    return switch (code) {
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" -> "; check the credentials";
      case "AccessDenied" -> "; check the credentials and their permissions";
      case "RequestTimeTooSkewed" -> "; check the clock of this machine";
      case "" -> refusal.statusCode() < 500 ? "; check the endpoint" : "";
      default -> "";
    };
  }
}
