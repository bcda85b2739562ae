package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The headers that ask a store to encrypt an upload, which many bucket policies require. */
@NullMarked
record S3Encryption(@Nullable String algorithm, @Nullable String kmsKey) {
  static S3Encryption of(ArchiveConfig config) throws StartupException {
    String key =
        config.has(ArchiveConfig.SSE_KMS_KEY) ? config.get(ArchiveConfig.SSE_KMS_KEY) : null;
    String algorithm =
        switch (config.get(ArchiveConfig.SSE)) {
          case AUTO -> key == null ? null : "aws:kms";
          case AES256 -> "AES256";
          case KMS -> "aws:kms";
          case KMS_DSSE -> "aws:kms:dsse";
        };
    if (key != null && "AES256".equals(algorithm)) {
      throw StartupException.configuration(
          "archive.sse-kms-key names a KMS key, which archive.sse aes256 does not use; set"
              + " archive.sse to kms");
    }
    return new S3Encryption(algorithm, key);
  }
}
