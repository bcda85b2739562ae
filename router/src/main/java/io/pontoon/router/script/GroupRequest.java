package io.pontoon.router.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.resp.Args;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A script, or a transaction with scripts or PUBLISH, as it is sent to a group. Its sender reports
 * the result, from which {@link ScriptRouting} learns. One that is never executed needs no report.
 */
@NullMarked
public final class GroupRequest {
  private final int group;
  private final CommandSpec row;
  private final Args args;
  private final List<Use> scripts;

  /**
   * One of the request's scripts. {@code source} is the header flag about the script's source code:
   * {@code STORE}, {@code STORED} or 0.
   */
  record Use(ScriptHistory history, int source) {}

  GroupRequest(int group, CommandSpec row, Args args, List<Use> scripts) {
    this.group = group;
    this.row = row;
    this.args = args;
    this.scripts = scripts;
  }

  public int group() {
    return group;
  }

  public CommandSpec row() {
    return row;
  }

  /** The arguments, which belong to this request and stay valid. */
  public Args args() {
    return args;
  }

  /** Reports that the group has executed the request. */
  public void finished() {
    for (Use script : scripts) {
      script.history().finished();
      if (script.source() == ScriptRequest.STORE) {
        script.history().stored(group, true);
      }
    }
  }

  /**
   * Reports that the group has refused the request without any effect.
   *
   * @param now monotonic nanoseconds
   * @return true if a new request will carry what was missing; false if it must be planned
   */
  public boolean refused(ScriptRefusal refusal, long now) {
    boolean lackedSource = refusal == ScriptRefusal.NO_SOURCE;
    boolean mayHelp = false;
    for (Use script : scripts) {
      if (lackedSource) {
        script.history().stored(group, false);
        mayHelp |= script.source() == ScriptRequest.STORED;
      } else {
        script.history().refused(refusal, now);
      }
    }
    return mayHelp;
  }
}
