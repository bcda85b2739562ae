package io.pontoon.router.cluster.reply;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.resp.ReplyScan;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Why a command failed. The router decides by the kind; the text is only passed on. This is the one
 * place where error texts and error replies are classified.
 *
 * @param text what the client gets, beginning with the error code
 */
@NullMarked
public record Failure(Kind kind, String text) {
  /** The command was not executed because slots have moved. */
  public static final Failure SLOTS_MOVED =
      new Failure(Kind.SLOTS_MOVED, "TRYAGAIN slots are migrating; not executed");

  /** A planned transaction has held its locks for too long. */
  public static final Failure LOCKED_TOO_LONG =
      new Failure(
          Kind.ERR,
          "ERR the script was stopped after holding its keys for 12 times router.deadline; not"
              + " executed");

  /** A node has refused a read that is longer than one entry of its log may be. */
  public static final Failure LONG_READ =
      new Failure(Kind.ERR, "ERR the command is larger than a request may be");

  static final String NO_ROOM =
      "BUSY large commands and replies in flight fill the router's heap (-Xmx); not executed,"
          + " try again";

  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";
  private static final Map<String, Kind> BY_CODE = new HashMap<>();

  static {
    for (Kind kind : Kind.values()) {
      BY_CODE.put(kind.name(), kind);
    }
    List.of(Kind.OUT_OF_ROOM, Kind.SLOTS_MOVED, Kind.TOO_LARGE, Kind.NEEDS_OTHER_KEYS)
        .forEach(kind -> BY_CODE.remove(kind.name()));
  }

  /**
   * The kinds of failure. Each constant is named after its error code, except for OUT_OF_ROOM,
   * SLOTS_MOVED, TOO_LARGE, NEEDS_OTHER_KEYS and OTHER.
   */
  public enum Kind {
    /** A group or the router is overloaded, or keys are locked for too long. */
    BUSY,
    /** A group has no leader, or a slot has no owner. */
    CLUSTERDOWN,
    /** A write may or may not have been executed. With any other kind, nothing was done. */
    INDETERMINATE,
    /** A disk is full. */
    MISCONF,
    /** The memory limit is reached. */
    OOM,
    /** A temporary condition, such as a slot migration. */
    TRYAGAIN,
    /** The client's session for numbered writes has ended. */
    NOSESSION,
    WRONGPASS,
    WRONGTYPE,
    ERR,
    /**
     * The router has withdrawn the command because slots have moved. The error code is TRYAGAIN.
     */
    SLOTS_MOVED,
    /** The values are too large to travel between groups in one message. The error code is ERR. */
    TOO_LARGE,
    /**
     * The command needs keys that it does not name, so the router must plan it. The error code is
     * ERR.
     */
    NEEDS_OTHER_KEYS,
    /** Other replies fill the memory of the router or of a node. The error code is BUSY. */
    OUT_OF_ROOM,
    /** Any other error code. */
    OTHER
  }

  /** Classifies an error text by its code. */
  public static Failure of(String text) {
    Signal signal = Signal.ofError(text);
    if (signal != null) {
      return new Failure(
          signal instanceof Signal.TooLarge ? Kind.TOO_LARGE : Kind.NEEDS_OTHER_KEYS, text);
    }
    if (text.equals(NO_ROOM) || text.equals(LongReply.NO_ROOM)) {
      return new Failure(Kind.OUT_OF_ROOM, text);
    }
    int space = text.indexOf(' ');
    return new Failure(
        space < 0 ? Kind.OTHER : BY_CODE.getOrDefault(text.substring(0, space), Kind.OTHER), text);
  }

  /** Classifies the RESP reply that begins at {@code at}; null when it is not an error. */
  public static @Nullable Failure in(byte[] reply, int at) {
    return ReplyScan.isError(reply, at) ? ofReply(reply, at) : null;
  }

  /** Classifies the RESP error reply that begins at {@code at}. */
  public static Failure ofReply(byte[] reply, int at) {
    return of(ReplyScan.text(reply, at));
  }

  /** The failure for a group whose queue in the router is full. */
  public static Failure busy(int group) {
    return new Failure(Kind.BUSY, "BUSY group " + group + " is overloaded; not executed");
  }

  /** The failure for a group that has not replied. Nothing was executed. */
  public static Failure silent(int group) {
    return of("CLUSTERDOWN The cluster is down: group " + group + " does not answer; not executed");
  }

  /** The failure for a write whose reply of this length could not be passed on. */
  public static Failure replyLost(long length) {
    return new Failure(
        Kind.INDETERMINATE,
        "INDETERMINATE the command was executed, but its reply of "
            + length
            + " bytes was lost or does not fit the router's heap (-Xmx)");
  }

  public boolean is(Kind other) {
    return kind == other;
  }

  /** Whether the error code is BUSY. */
  public boolean isBusy() {
    return kind == Kind.BUSY || isOutOfRoom();
  }

  /** Whether a group will have room for the request when some of its transactions have ended. */
  public boolean isCrowded() {
    return text.equals(CommandErrors.TOO_MANY_PARTS) || text.equals(CommandErrors.TOO_MANY_WAITERS);
  }

  public boolean isOutOfRoom() {
    return kind == Kind.OUT_OF_ROOM;
  }

  /**
   * Whether a script has exceeded a limit in the router that it may meet in a group. A group needs
   * no router's heap, no round trips and no copies of other groups' values.
   */
  public boolean mayFitOneGroup() {
    return kind == Kind.TOO_LARGE
        || equals(LOCKED_TOO_LONG)
        || text.equals(CommandErrors.SCRIPT_WRITES);
  }

  /** The failure of a read that carries other groups' values, which can go in pieces instead. */
  public Failure withValues() {
    return equals(LONG_READ) ? new Failure(Kind.TOO_LARGE, text) : this;
  }

  public boolean isIndeterminate() {
    return kind == Kind.INDETERMINATE;
  }

  /**
   * The token with which a client can query the outcome of an indeterminate write; null if the
   * error text has no token.
   */
  public @Nullable OutcomeToken token() {
    String[] words = text.split(" ", 3);
    return isIndeterminate() && words.length > 1 ? OutcomeToken.parse(words[1]) : null;
  }

  /** The text without the error code and the token. */
  public String detail() {
    int words = token() == null ? 2 : 3;
    String[] split = text.split(" ", words);
    return split.length == words ? split[words - 1] : "";
  }

  /** The failure as the reply to an EXEC. */
  public Failure ofExec() {
    return switch (kind) {
      case INDETERMINATE, NOSESSION, NEEDS_OTHER_KEYS -> this;
      case ERR -> execAborted(detail());
      case TOO_LARGE -> new Failure(kind, execAborted(detail()).text());
      default -> execAborted(text);
    };
  }

  /** The failure of an EXEC that was aborted for this reason. */
  public static Failure execAborted(String reason) {
    return new Failure(Kind.OTHER, ABORTED + reason);
  }

  /**
   * If this failure is an aborted EXEC, returns the failure that caused the abort. Otherwise
   * returns this failure.
   */
  public Failure cause() {
    return text.startsWith(ABORTED) ? of(text.substring(ABORTED.length())) : this;
  }

  /**
   * Whether a private keyspace has reached its own memory limit. The cluster's memory limit gives
   * the same code, OOM, but none of its error texts mentions a keyspace.
   */
  public boolean isKeyspaceLimit() {
    return kind == Kind.OOM && text.contains(" keyspace");
  }

  /** The failure as a RESP error reply. */
  public byte[] reply() {
    return ("-" + text + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }
}
