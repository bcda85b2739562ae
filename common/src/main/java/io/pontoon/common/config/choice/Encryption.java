package io.pontoon.common.config.choice;

import org.jspecify.annotations.NullMarked;

/** How the objects of an archive are encrypted. */
@NullMarked
public enum Encryption {
  AES_256_GCM,
  NONE
}
