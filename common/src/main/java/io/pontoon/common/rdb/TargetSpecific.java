package io.pontoon.common.rdb;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Content of a dump that has no encoding which all servers load. See {@link RdbTarget}. */
@NullMarked
public enum TargetSpecific {
  FIELD_EXPIRY,
  BOUNDARY_STRING,
  STREAM_EXTENSIONS,
  ARRAY,
  MODULE_VALUE;

  /**
   * The warning, if any, to print when a dump with this content has been written for {@code
   * target}.
   */
  Optional<String> warning(RdbTarget target) {
    if (this == MODULE_VALUE) {
      return !target.isValkey() && target.release() >= 800
          ? Optional.empty()
          : Optional.of(limit());
    }
    if (this == ARRAY) {
      return !target.isValkey() && target.release() >= 808
          ? Optional.empty()
          : Optional.of(limit());
    }
    if (target.equals(RdbTarget.DEFAULT)) {
      return Optional.of(limit() + "; for another server, name it with --for");
    }
    if (this == FIELD_EXPIRY && !target.hasFieldExpiry()) {
      return Optional.of(target + " has no expiry for hash fields: they were saved without it");
    }
    if (this == STREAM_EXTENSIONS && !target.hasStreamExtensions()) {
      return Optional.of(
          "for "
              + target
              + ", streams were saved without their idempotent producers, and entries released"
              + " by XNACK belong to the consumer with the empty name");
    }
    return Optional.empty();
  }

  private String limit() {
    return switch (this) {
      case FIELD_EXPIRY ->
          "some hash fields expire, so only Pontoon and Redis from 7.4 on load this file";
      case BOUNDARY_STRING ->
          "a stream holds a string of a length that Redis from 8.8 on and Valkey from 9.1 on"
              + " encode differently, so only Pontoon and older servers load this file";
      case ARRAY -> "some keys hold arrays, so only Pontoon and Redis from 8.8 on load this file";
      case STREAM_EXTENSIONS ->
          "a stream uses XNACK or idempotent producers, so only Pontoon and Redis from 8.8 on load"
              + " this file";
      case MODULE_VALUE ->
          "some keys hold module types, such as JSON, so only Pontoon, Redis from 8.0 on and"
              + " servers with Redis's modules for these types load this file";
    };
  }
}
