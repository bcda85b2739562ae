package io.pontoon.router.audit;

import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.audit.AuditRecord.Command;
import io.pontoon.router.audit.AuditRecord.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The audited commands whose outcome one pending reply will decide: a single command, or the
 * commands of a transaction or a script. Used on one loop.
 */
@NullMarked
public final class PendingCalls {
  /** The position of a command that is not an element of EXEC's reply. */
  public static final int WHOLE = -1;

  /**
   * The most calls that are kept individually. Further calls are only counted by command, and are
   * recorded with the outcome of the enclosing transaction or script.
   */
  private static final int CALLS_MAX = 1024;

  private static final int CODE_BYTES_MAX = 32;
  private static final String INDETERMINATE = "INDETERMINATE";
  private static final String NOPERM = "NOPERM";
  private static final String DISCONNECTED = "disconnected";

  /**
   * One command that awaits its outcome. With {@code isOnlyForDenial}, the command gets an audit
   * record only if its handler denies permission.
   */
  public static final class Call {
    private final Actor actor;
    private final Command command;
    private final int position;
    private final boolean isOnlyForDenial;
    private long count = 1;
    private @Nullable String error;

    public Call(Actor actor, Command command, int position, boolean isOnlyForDenial) {
      this.actor = actor;
      this.command = command;
      this.position = position;
      this.isOnlyForDenial = isOnlyForDenial;
    }

    /** Takes this command's error code, if any, from the reply to this individual command. */
    public void replied(byte[] from, int offset) {
      error = codeOf(from, offset);
    }
  }

  private final AuditLog log;
  private final List<Call> calls = new ArrayList<>();
  private final Map<String, Call> surplus = new LinkedHashMap<>();

  public PendingCalls(AuditLog log) {
    this.log = log;
  }

  public void add(Call call) {
    if (calls.size() < CALLS_MAX) {
      calls.add(call);
      return;
    }
    Call same = surplus.get(call.command.name());
    if (same != null) {
      same.count++;
    } else {
      surplus.put(
          call.command.name(),
          new Call(call.actor, call.command.withoutArguments(), WHOLE, call.isOnlyForDenial));
    }
  }

  /**
   * Adds the pending calls to the audit log. Their outcome is taken from this reply, which answers
   * the single command or the enclosing EXEC or script.
   */
  public void replied(byte[] from, int offset) {
    String error = codeOf(from, offset);
    if (error == null && !calls.isEmpty() && calls.getFirst().position != WHOLE) {
      if (ReplyScan.isNil(from, offset)) {
        error = "EXECABORT"; // A watched key has changed.
      } else if (from[offset] == '*') {
        distribute(from, offset);
      }
    }
    end(error);
  }

  private void distribute(byte[] from, int array) {
    long elements = ReplyScan.number(from, array);
    int at = ReplyScan.afterLine(from, array);
    int position = 0;
    for (Call call : calls) {
      for (; position < call.position && position < elements; position++) {
        at = ReplyScan.after(from, at);
      }
      if (position < elements) {
        call.replied(from, at);
      }
    }
  }

  /**
   * Records the calls of a client that left before the reply. Does nothing if the reply has arrived
   * since.
   */
  public void abandon() {
    end(DISCONNECTED);
  }

  /**
   * Adds the pending calls to the audit log, and forgets them. {@code error} is the error code for
   * calls that have none of their own; null means success.
   */
  public void end(@Nullable String error) {
    calls.addAll(surplus.values());
    calls.forEach(call -> record(call, call.error != null ? call.error : error));
    calls.clear();
    surplus.clear();
  }

  /**
   * Adds a call to the audit log. The arguments of a failed command are left out, because a
   * mistyped command may have a password in a position that is normally safe to log.
   */
  private void record(Call call, @Nullable String error) {
    Outcome outcome =
        switch (error) {
          case null -> Outcome.OK;
          case INDETERMINATE, DISCONNECTED -> Outcome.UNKNOWN;
          case NOPERM -> Outcome.DENIED;
          default -> Outcome.ERROR;
        };
    if (!call.isOnlyForDenial || outcome == Outcome.DENIED) {
      Command shown = error == null ? call.command : call.command.withoutArguments();
      String reason = outcome == Outcome.DENIED ? "key" : error;
      log.add(new AuditRecord(call.actor, shown, outcome, reason), call.count);
    }
  }

  private static @Nullable String codeOf(byte[] from, int offset) {
    if (!ReplyScan.isError(from, offset)) {
      return null;
    }
    int length = Math.min(ReplyScan.afterLine(from, offset) - offset - 3, CODE_BYTES_MAX);
    return AuditRecord.codeOf(new String(from, offset + 1, length, StandardCharsets.ISO_8859_1));
  }
}
