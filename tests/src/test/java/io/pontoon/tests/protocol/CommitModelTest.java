package io.pontoon.tests.protocol;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.protocol.CommitModel.Flaw;
import io.pontoon.tests.protocol.CommitModel.Result;
import io.pontoon.tests.protocol.CommitModel.Way;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commit protocol keeps its promises in every order of events, and needs each of its rules. */
class CommitModelTest {
  private static final Logger LOG = LoggerFactory.getLogger(CommitModelTest.class);

  @ParameterizedTest
  @EnumSource
  void oneTransactionOverThreeGroups(Way way) {
    assertSound(3, List.of(way));
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "AT_ONCE, AT_ONCE",
    "AT_ONCE, IN_ORDER",
    "AT_ONCE, TWO_ROUNDS",
    "IN_ORDER, IN_ORDER",
    "IN_ORDER, TWO_ROUNDS",
    "TWO_ROUNDS, TWO_ROUNDS"
  })
  void twoTransactionsThatWantTheSameKeys(Way one, Way other) {
    assertSound(2, List.of(one, other));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ANSWERS_BEFORE_THE_LAST_GRANT          | AT_ONCE         | half a transaction
          ABORTS_WITHOUT_A_REFUSAL               | AT_ONCE         | refused, yet done
          EVERY_PREPARE_WAITS                    | AT_ONCE AT_ONCE | stuck
          PREPARE_NAMES_THE_INDEX_OF_ITS_SENDING | IN_ORDER        | half a transaction
          PREPARE_IGNORES_LOCKS                  | AT_ONCE AT_ONCE | not isolated
          UNKNOWN_COUNTS_AS_GRANTED              | AT_ONCE         | half a transaction
          HELD_COUNTS_AS_GRANTED                 | TWO_ROUNDS      | half a transaction
          ABORT_IS_SAID_AND_NOT_LOGGED           | AT_ONCE         | half a transaction
          RESOLVER_LEAVES_OUT_ITS_OWN_GROUP      | TWO_ROUNDS      | half a transaction
          COMMIT_IS_FORGOTTEN_BY_AGE             | AT_ONCE         | half a transaction
          NOBODY_RESOLVES                        | AT_ONCE         | stuck
          """)
  void eachFlawIsFound(Flaw flaw, String ways, String seenAs) {
    List<Way> attempts = Stream.of(ways.split(" ")).map(Way::valueOf).toList();
    String violation = CommitModel.explore(2, attempts, flaw).violation();
    assertTrue(violation != null && violation.startsWith(seenAs), violation);
  }

  private static void assertSound(int groups, List<Way> attempts) {
    Result result = CommitModel.explore(groups, attempts, Flaw.NONE);
    LOG.info("{} over {} groups: {} states", attempts, groups, result.states());
    assertNull(result.violation());
  }
}
