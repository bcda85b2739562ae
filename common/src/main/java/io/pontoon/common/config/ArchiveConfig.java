package io.pontoon.common.config;

import io.pontoon.common.config.choice.Encryption;
import io.pontoon.common.config.choice.PathStyle;
import io.pontoon.common.config.choice.Switch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The settings of the commands that write or read an archive or an S3 bucket. Immutable. */
@NullMarked
public final class ArchiveConfig {
  /** The kinds of server-side encryption in S3. */
  public enum Sse {
    AUTO,
    AES256,
    KMS,
    KMS_DSSE
  }

  public static final Setting<String> URL =
      Setting.of(
          "archive.url",
          new ValueKind<>("", "s3://bucket/prefix or file:///path", text -> text, false),
          "",
          "the archive, if the command line names none");
  public static final Setting<String> ENDPOINT =
      Setting.of(
          "archive.endpoint",
          new ValueKind<>("", "an http:// or https:// URL", text -> text, false),
          "",
          "the address of an S3-compatible store; none: AWS_ENDPOINT_URL, else Amazon S3");
  public static final Setting<String> REGION =
      Setting.of(
          "archive.region",
          ValueKind.word(64),
          "",
          "the bucket's region; none: AWS_REGION, else us-east-1");
  public static final Setting<PathStyle> PATH_STYLE =
      Setting.of(
          "archive.path-style",
          ValueKind.choice(PathStyle.class, PathStyle.SYNONYMS),
          "auto",
          "whether requests name the bucket in the path, not in the host name; auto: on if an"
              + " endpoint is set");
  public static final Setting<Path> CA_FILE =
      Setting.of(
          "archive.ca-file",
          ValueKind.optionalPath(),
          "",
          "the PEM certificates that the store's certificate must chain to; none: the JDK's");
  public static final Setting<Path> CREDENTIALS_FILE =
      Setting.of(
          "archive.credentials-file",
          ValueKind.optionalPath(),
          "",
          "an AWS credentials file, read again for each request; none: AWS_ACCESS_KEY_ID, a web"
              + " identity token, or ~/.aws/credentials");
  public static final Setting<Switch> INSTANCE_METADATA =
      Setting.of(
          "archive.instance-metadata",
          ValueKind.choice(Switch.class, Switch.SYNONYMS),
          "off",
          "whether to ask the metadata service of EC2, ECS or EKS if there are no other"
              + " credentials");
  public static final Setting<Encryption> ENCRYPTION =
      Setting.of(
          "archive.encryption",
          ValueKind.choice(Encryption.class, Map.of()),
          "aes-256-gcm",
          "how an archive's objects are encrypted; plain dumps are not");
  public static final Setting<Path> KEY_FILE =
      Setting.of(
          "archive.key-file",
          ValueKind.optionalPath(),
          "",
          "the master keys, one per line, as 'openssl rand -hex 32' prints them, each after an"
              + " optional name; the first encrypts and all decrypt. Required unless encryption is"
              + " none");
  public static final Setting<Sse> SSE =
      Setting.of(
          "archive.sse",
          ValueKind.choice(Sse.class, Map.of("aws:kms", Sse.KMS, "aws:kms:dsse", Sse.KMS_DSSE)),
          "auto",
          "the server-side encryption that uploads ask for, if the bucket's policy requires that"
              + " header; auto: kms if archive.sse-kms-key is set, else the bucket's default");
  public static final Setting<String> SSE_KMS_KEY =
      Setting.of(
          "archive.sse-kms-key",
          new ValueKind<>("", "the ID or ARN of a KMS key", text -> text, false),
          "",
          "the KMS key for server-side encryption; none: the bucket's");
  public static final Setting<Integer> INTERVAL =
      Setting.of(
          "archive.interval",
          ValueKind.duration("100ms", "1m"),
          "1s",
          "the time between restorable points");
  public static final Setting<Long> BASE_EVERY =
      Setting.of(
          "archive.base-every",
          ValueKind.longDuration("1s", "365d"),
          "24h",
          "the time between bases, the full copies from which a restore replays the log");
  public static final Setting<ValueKind.Period> RETENTION =
      Setting.of(
          "archive.retention",
          ValueKind.period("0s", "3650d"),
          "7d",
          "how far back the archive stays restorable; older objects are deleted, unless it is a"
              + " bare number below 3600000");

  public static final Schema SCHEMA =
      new Schema(
          List.of(
              URL,
              ENDPOINT,
              REGION,
              PATH_STYLE,
              CA_FILE,
              CREDENTIALS_FILE,
              INSTANCE_METADATA,
              ENCRYPTION,
              KEY_FILE,
              SSE,
              SSE_KMS_KEY,
              INTERVAL,
              BASE_EVERY,
              RETENTION));

  /**
   * The smallest retention, in ms, that is accepted without a unit and without a warning: one hour.
   * A smaller number was more likely meant as seconds, hours or days.
   */
  private static final long BARE_RETENTION_MIN = 3_600_000;

  /** An effectively unlimited retention, which can be added to a time without overflow. */
  private static final long FOREVER = Long.MAX_VALUE / 2;

  private final Values values;

  private ArchiveConfig(Values values) {
    this.values = values;
  }

  public static ArchiveConfig defaults() {
    return new ArchiveConfig(Values.defaults(SCHEMA));
  }

  /**
   * Reads a YAML file, then the environment, then flags; the later wins.
   *
   * @param flags name to text, without the dashes
   */
  public static ArchiveConfig read(
      @Nullable Path file, Map<String, String> environment, Map<String, String> flags)
      throws StartupException {
    return new ArchiveConfig(ConfigReader.read(SCHEMA, file, environment, flags));
  }

  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** How far back, in ms, the archive stays restorable when it is pruned. */
  public long retentionMillis() {
    ValueKind.Period period = get(RETENTION);
    return period.hasUnit() || period.millis() >= BARE_RETENTION_MIN ? period.millis() : FOREVER;
  }

  /** The warning about a retention without a unit, if one is needed. */
  public Optional<String> retentionWarning() {
    ValueKind.Period period = get(RETENTION);
    if (period.hasUnit()) {
      return Optional.empty();
    }
    String effect =
        retentionMillis() == FOREVER
            ? "and would be less than an hour in milliseconds, so nothing is pruned"
            : "so it is read as milliseconds";
    return Optional.of(
        "warning: archive.retention %s has no unit, %s; write it with ms, s, m, h or d, as in 30d"
            .formatted(period.millis(), effect));
  }

  /** Whether a setting that holds text or a path is not empty. */
  public boolean has(Setting<?> setting) {
    return !values.get(setting).toString().isEmpty();
  }
}
