package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.ops.client.Reply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The recorded conversations cover every command, and comparing them fails for every difference
 * that {@code corrections.txt} does not list.
 */
final class ConversationsTest {
  /** The commands that no conversation covers, each with the reason. */
  private static final Map<String, String> UNRECORDED =
      Map.of(
          "shutdown", "it could stop the router",
          "upgrade|finish", "the replay chooses when the upgrade is finished",
          "fault|enable", "later conversations could inject faults",
          "locality|pin", "it moves slots while later conversations run",
          "backup|begin", "the ID in its reply is needed to end the backup",
          "backup|path", "it writes a file on the router's machine",
          "archive|stop", "its reply depends on whether the data directory had an archiver");

  @ParameterizedTest
  @MethodSource("io.pontoon.tests.release.ReleaseRecord#all")
  void everyRowHasAConversation(ReleaseRecord release) throws Exception {
    Set<String> missing = new TreeSet<>(release.rows());
    missing.removeAll(UNRECORDED.keySet());
    missing.removeIf(name -> Conversation.row(name).hasSubcommands());
    for (Conversation each : Conversation.read(release.conversations())) {
      for (int i = 0; i < each.commands().size(); i++) {
        String name = Conversation.rowOf(each.commands().get(i));
        if (missing.contains(name) && covers(Conversation.row(name), each.replies().get(i))) {
          missing.remove(name);
        }
      }
    }
    assertEquals(Set.of(), missing, "add these to conversations.txt, and record the release again");
  }

  /**
   * Whether this reply shows that a conversation has exercised the command. A command that groups
   * execute must have succeeded. For a command that routers execute, any reply but an arity error
   * counts, because some of these commands always fail.
   */
  private static boolean covers(CommandSpec row, Reply reply) {
    return !reply.isError()
        || (row.route() == CommandSpec.Route.ROUTER
            && !reply.text().startsWith("ERR wrong number of arguments"));
  }

  @Test
  void correctionsNameRecordedReleases() throws Exception {
    List<String> releases = ReleaseRecord.all().stream().map(ReleaseRecord::toString).toList();
    for (Corrections.Entry entry : Corrections.read()) {
      assertTrue(releases.containsAll(entry.releases()), entry.reason());
    }
  }

  @Test
  void anUnlistedDifferenceFailsAndSoDoesAListedOneThatIsGone() {
    List<Conversation> recorded = get(new Reply('$', "1.50", null));
    List<Difference> changed = Difference.between(recorded, get(new Reply('$', "1.5", null)));
    List<Corrections.Entry> table =
        List.of(
            new Corrections.Entry(
                "why",
                List.of("r"),
                9,
                Pattern.compile("GET"),
                Pattern.compile(".1.50"),
                Pattern.compile("")));

    Corrections.check(table, "r", 9, changed);
    assertThrows(AssertionError.class, () -> Corrections.check(table, "r", 8, changed));
    assertThrows(AssertionError.class, () -> Corrections.check(table, "other", 9, changed));
    assertThrows(
        AssertionError.class,
        () -> Corrections.check(table, "r", 9, Difference.between(recorded, recorded)));
  }

  private static List<Conversation> get(Reply reply) {
    return List.of(new Conversation("test", List.of(List.of("GET", "k")), List.of(reply)));
  }

  @Test
  void lenientComparisonsStillSeeTypesErrorsAndMissingNames() {
    Comparison ttl = Comparison.of(List.of("TTL", "k"));
    assertTrue(ttl.agree(new Reply(':', "10", null), new Reply(':', "9", null)));
    assertFalse(ttl.agree(new Reply(':', "10", null), new Reply(':', "-1", null)));
    Comparison info = Comparison.of(List.of("CLIENT", "INFO"));
    assertTrue(info.agree(new Reply('$', "id=1", null), new Reply('$', "id=2 db=0", null)));
    assertFalse(info.agree(new Reply('$', "id=1 db=0", null), new Reply('$', "id=1", null)));
    Comparison pop = Comparison.of(List.of("SPOP", "k"));
    assertFalse(pop.agree(new Reply('$', "a", null), new Reply('$', null, null)));
    assertFalse(pop.agree(new Reply('-', "ERR a", null), new Reply('-', "ERR b", null)));
  }
}
