package io.pontoon.ops.mirror.serve;

import io.pontoon.common.rdb.RdbTarget;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a client has announced with {@code REPLCONF} before it asks for the data. */
@NullMarked
final class SyncOptions {
  /** What a dump must contain. */
  enum Content {
    ALL,
    FUNCTIONS,
    NOTHING
  }

  String host;
  int listeningPort;
  boolean knowsPsync2;
  boolean wantsOnlyDump;
  Content content = Content.ALL;

  /** 100 times the major version, plus the minor one. Only Valkey and the import announce one. */
  private int release;

  private boolean knowsEof;

  SyncOptions(String host) {
    this.host = host;
  }

  /**
   * Whether the client seems to be a server that cannot load all that is written for this one. The
   * import and redis-cli announce no port. It is a guess, because other tools imitate a replica.
   */
  boolean seemsUnlike(RdbTarget server) {
    return listeningPort != 0
        && server.hasFieldExpiry() // The formats of Redis and Valkey differ from this feature on.
        && (server.equals(RdbTarget.DEFAULT)
            || (server.isValkey() ? release < server.release() : release > 0));
  }

  /** Whether the client has announced all that a Redis or Valkey replica does. */
  boolean isReplica() {
    return listeningPort != 0 && knowsPsync2 && knowsEof;
  }

  /** Sets an option, and returns the error reply if it is unknown or its value is invalid. */
  @Nullable String set(String option, String value) {
    String word = value.toLowerCase(Locale.ROOT);
    switch (option.toLowerCase(Locale.ROOT)) {
      case "listening-port" -> {
        if (!word.matches("[0-9]{1,5}")) {
          return "ERR value is not an integer or out of range";
        }
        listeningPort = Integer.parseInt(word);
      }
      case "ip-address" -> {
        if (!word.matches("[a-z0-9._:%-]{1,255}")) {
          return "ERR REPLCONF ip-address must be a host name or an address";
        }
        host = value;
      }
      case "rdb-only" -> {
        if (!word.matches("[01]")) {
          return "ERR value is out of range, value must between 0 and 1";
        }
        wantsOnlyDump = word.equals("1");
      }
      case "rdb-filter-only" -> {
        if (!word.isBlank() && !word.strip().equals("functions")) {
          return "ERR Unsupported rdb-filter-only option: " + Connection.shown(value);
        }
        content = word.isBlank() ? Content.NOTHING : Content.FUNCTIONS;
      }
      case "capa" -> {
        knowsPsync2 |= word.equals("psync2");
        knowsEof |= word.equals("eof");
      }
      case "version" -> release = Math.max(1, RdbTarget.releaseOf(word));
      // A master may ignore these hints. The dump's format is chosen by --for.
      case "rdb-no-compress", "rdb-no-checksum" -> {}
      default -> {
        return "ERR Unrecognized REPLCONF option: " + Connection.shown(option);
      }
    }
    return null;
  }
}
