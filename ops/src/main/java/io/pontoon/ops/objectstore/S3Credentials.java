package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * Chooses the source of S3 credentials. The SDK's default chain is not used, because it ends at the
 * instance metadata service, which must be asked only if the user says so.
 */
@NullMarked
final class S3Credentials {
  /** Credentials that could not be obtained for a request. */
  static final class UnobtainableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnobtainableException(String message) {
      super(message);
    }
  }

  private final Map<String, String> environment;

  S3Credentials(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns the first source of credentials that is configured. The STS client is needed for web
   * identity tokens only.
   */
  AwsCredentialsProvider choose(ArchiveConfig config, Supplier<StsClient> sts)
      throws StartupException {
    if (config.has(ArchiveConfig.CREDENTIALS_FILE)) {
      return () -> read(config.get(ArchiveConfig.CREDENTIALS_FILE));
    }
    if (has("AWS_ACCESS_KEY_ID") && has("AWS_SECRET_ACCESS_KEY")) {
      return StaticCredentialsProvider.create(
          credentials(
              variable("AWS_ACCESS_KEY_ID"),
              variable("AWS_SECRET_ACCESS_KEY"),
              variable("AWS_SESSION_TOKEN")));
    }
    if (has("AWS_WEB_IDENTITY_TOKEN_FILE") && has("AWS_ROLE_ARN")) {
      return renewed(
          "the web identity token",
          StsWebIdentityTokenFileCredentialsProvider.builder()
              .stsClient(sts.get())
              .webIdentityTokenFile(Path.of(variable("AWS_WEB_IDENTITY_TOKEN_FILE")))
              .roleArn(variable("AWS_ROLE_ARN"))
              .roleSessionName(
                  has("AWS_ROLE_SESSION_NAME") ? variable("AWS_ROLE_SESSION_NAME") : "pontoon")
              .build());
    }
    if (has("AWS_SHARED_CREDENTIALS_FILE")) {
      return () -> read(Path.of(variable("AWS_SHARED_CREDENTIALS_FILE")));
    }
    Path usual = Path.of(variable("HOME"), ".aws", "credentials");
    if (has("HOME") && Files.exists(usual)) {
      return () -> read(usual);
    }
    if (config.get(ArchiveConfig.INSTANCE_METADATA) == Switch.ON) {
      return renewed(
          "the metadata service",
          has("AWS_CONTAINER_CREDENTIALS_FULL_URI") || has("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
              ? ContainerCredentialsProvider.create()
              : InstanceProfileCredentialsProvider.create());
    }
    throw StartupException.configuration(
        "no credentials for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or pass"
            + " --archive.credentials-file, or on AWS --archive.instance-metadata on");
  }

  private static AwsCredentialsProvider renewed(String source, AwsCredentialsProvider provider) {
    return () -> {
      try {
        return provider.resolveCredentials();
      } catch (RuntimeException failed) {
        throw new UnobtainableException(
            "no credentials from %s: %s; check the role and who may assume it"
                .formatted(source, failed.getMessage()));
      }
    };
  }

  /**
   * Reads a credentials file. Only static keys are accepted, because a profile could also name a
   * program to run or the metadata service.
   */
  private AwsCredentials read(Path file) {
    String name = has("AWS_PROFILE") ? variable("AWS_PROFILE") : "default";
    Map<String, String> profile;
    try {
      profile =
          ProfileFile.builder()
              .type(ProfileFile.Type.CREDENTIALS)
              .content(Files.readString(file))
              .build()
              .profile(name)
              .map(Profile::properties)
              .orElse(Map.of());
    } catch (IOException unreadable) {
      throw new UnobtainableException(
          "no credentials: " + ErrorText.of(unreadable) + "; check archive.credentials-file");
    } catch (IllegalArgumentException malformed) {
      profile = Map.of();
    }
    String id = profile.getOrDefault("aws_access_key_id", "");
    String secret = profile.getOrDefault("aws_secret_access_key", "");
    if (id.isEmpty() || secret.isEmpty()) {
      throw new UnobtainableException(
          "no credentials in %s; it needs the lines [%s], aws_access_key_id=... and aws_secret_access_key=..."
              .formatted(file, name));
    }
    return credentials(id, secret, profile.getOrDefault("aws_session_token", ""));
  }

  private static AwsCredentials credentials(String id, String secret, String token) {
    return token.isEmpty()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  private boolean has(String name) {
    return !variable(name).isEmpty();
  }

  private String variable(String name) {
    return environment.getOrDefault(name, "").strip();
  }
}
