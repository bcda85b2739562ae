package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.Cut;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A period without restorable points in which the cluster may have accepted writes, because no
 * archiver ran, its cuts failed, or its clock was unreliable. The points at both ends can be
 * restored. It is durable: components may only be added, at the end.
 */
@NullMarked
public record Pause(long from, long to) {
  /**
   * The longest normal interval between restorable points, even in an idle cluster. A longer one
   * may be a clock jump.
   */
  public static final long LONGEST_IDLE_MILLIS = 150_000;

  public boolean contains(long time) {
    return from < time && time < to;
  }

  /**
   * The pauses that end in a log object. Release 0.5.0 did not record pauses, so for its objects
   * they are inferred.
   */
  public static List<Pause> in(LogObject object, LogObject previous) {
    if (object.header().recordsPauses()) {
      return object.header().pauses();
    }
    List<Pause> pauses = new ArrayList<>();
    Cut last = previous.header().lastPoint(previous.name().time());
    boolean isRestart = !object.name().run().equals(previous.name().run());
    for (Cut cut : object.header().cuts()) {
      if (cut.consistent()) {
        if (cut.time() - last.time() > LONGEST_IDLE_MILLIS
            || (isRestart && !cut.marks().equals(last.marks()))) {
          pauses.add(new Pause(last.time(), cut.time()));
        }
        last = cut;
        isRestart = false;
      }
    }
    return pauses;
  }
}
