package io.pontoon.common.config.choice;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Whether S3 requests name the bucket in the path, instead of in the host name. */
@NullMarked
public enum PathStyle {
  /** In the path if an endpoint is set, because self-hosted stores rarely have wildcard DNS. */
  AUTO,
  ON,
  OFF;

  public static final Map<String, PathStyle> SYNONYMS =
      Map.of("yes", ON, "true", ON, "no", OFF, "false", OFF);
}
