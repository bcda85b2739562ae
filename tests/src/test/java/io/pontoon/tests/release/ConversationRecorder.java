package io.pontoon.tests.release;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the conversations of a release. Unlike {@link Recorder}, it runs on the current build's
 * jars, because it generates commands from the current command table. A second cluster must give
 * the same replies, so that no recording depends on a clock or a seed.
 */
public final class ConversationRecorder {
  private ConversationRecorder() {}

  /** Arguments: the release's checkout, a scratch directory, its record, a free port. */
  public static void main(String[] args) throws Exception {
    Path checkout = Path.of(args[0]);
    Path launcher = checkout.resolve("ops/pontoon");
    Path work = Path.of(args[1]);
    ReleaseRecord release = new ReleaseRecord(Path.of(args[2]));
    int port = Integer.parseInt(args[3]);
    // Automatic pins would move keys between the groups at times that cannot be replayed.
    String[] flags =
        release.rows().contains("locality|pin")
            ? new String[] {"--wal.fsync=os", "--placement.pins=manual"}
            : new String[] {"--wal.fsync=os"};
    List<Conversation> recorded;
    try (ReleaseProcesses first =
        new ReleaseProcesses(launcher, Files.createDirectory(work.resolve("first")), port)) {
      first.startCluster(flags);
      List<Conversation> all = new DrawnConversations(release.rows(), first.port()).all();
      all.addAll(written(checkout, release.rows()));
      recorded = Player.record(first.port(), all);
    }
    Path file = work.resolve(release.conversations().getFileName());
    Conversation.write(recorded, file);
    try (ReleaseProcesses second =
        new ReleaseProcesses(launcher, Files.createDirectory(work.resolve("second")), port)) {
      second.startCluster(flags);
      List<Difference> unstable =
          Difference.between(recorded, Player.replay(second.port(), recorded));
      if (!unstable.isEmpty()) {
        throw new IllegalStateException(
            "these replies vary; name their rows in Comparison: " + unstable);
      }
    }
    Files.move(file, release.conversations());
  }

  /**
   * The conversations from {@code conversations.txt} and the manual, in RESP2 and RESP3, without
   * the commands that the release lacks.
   */
  private static List<Conversation> written(Path checkout, List<String> rows) throws Exception {
    Path script = Path.of(ConversationRecorder.class.getResource("/conversations.txt").toURI());
    List<Conversation> written = new ArrayList<>(ScriptedConversations.read(script));
    written.addAll(ManualExamples.read(checkout));
    List<Conversation> all = new ArrayList<>();
    for (Conversation each : written) {
      List<List<String>> commands = new ArrayList<>(each.commands());
      commands.removeIf(command -> {
        String row = Conversation.rowOf(command);
        return Conversation.row(row) != null && !rows.contains(row);
      });
      if (!commands.isEmpty()) {
        Conversation known = new Conversation(each.name(), commands);
        all.addAll(List.of(known, known.inResp3()));
      }
    }
    return all;
  }
}
