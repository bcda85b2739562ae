package io.pontoon.ops.source;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Waits at the start of an import for a source that is absent, or for a mirror that is loading. */
@NullMarked
public final class SourceWait {
  private static final int RETRY_MILLIS = 200;
  private static final int LINE_MILLIS = 5_000;

  private SourceWait() {}

  /**
   * Returns true when the source is ready, or false if the import was stopped first.
   *
   * @param absentMillis how long the source may refuse connections. Loading may take any time
   * @throws ServerException if it is absent for longer, or refuses the login
   */
  public static boolean untilReady(
      Endpoint from, long absentMillis, BooleanSupplier isStopped, Consumer<String> out) {
    Timer absent = new Timer();
    Timer sinceLine = new Timer();
    String lastKind = "";
    for (; !isStopped.getAsBoolean(); Timer.pause(RETRY_MILLIS)) {
      String why;
      try (SourceServer server = new SourceServer(from)) {
        String loading = server.loading();
        if (loading == null && !lastKind.isEmpty() && server.isSentinel()) {
          throw new SourceException(
              from.place() + " is a Sentinel that was unreachable at first; import again");
        } else if (loading == null) {
          return true;
        }
        why = from.place() + " answers: " + loading;
        absent.reset();
      } catch (ServerException e) {
        if (!e.error().isEmpty() || absent.millis() >= absentMillis) {
          throw e;
        }
        why = String.valueOf(e.getMessage());
      }
      String kind = why.replaceAll("[0-9]", ""); // a change of progress needs no line at once
      if (!kind.equals(lastKind) || sinceLine.millis() >= LINE_MILLIS) {
        out.accept("waiting for the source, Pontoon is unchanged: " + why);
        lastKind = kind;
        sinceLine.reset();
      }
    }
    return false;
  }
}
