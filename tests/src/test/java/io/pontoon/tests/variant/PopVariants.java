package io.pontoon.tests.variant;

import java.util.List;

/**
 * Bugs by which a client that is blocked on several groups takes an element that it does not get.
 */
final class PopVariants {
  private static final String NODE = "node/src/main/java/io/pontoon/node/blocked/";
  private static final String ROUTER = "router/src/main/java/io/pontoon/router/command/blocking/";
  private static final String PUT_BACK = "^put-backs";

  private PopVariants() {}

  static final List<Variant> IN_SCENARIOS =
      List.of(
          Variant.of(
                  "a stored pop's token is lent twice",
                  NODE + "PopTokens.java",
                  "!isClosed && borrower == null;",
                  "!isClosed;",
                  1,
                  "^put-backs|EXISTS")
              .under("EarlyPopTest#oneOfTwoPushesToOneLaneIsPopped", 0),
          Variant.of(
                  "a stored pop's token is returned while it is lent",
                  NODE + "PopTokens.java",
                  "return borrower == null && !hasLostPart;",
                  "return true;",
                  1,
                  "^put-backs|EXISTS|expected: <.{2}key")
              .under("EarlyPopTest#oneOfTwoPushesToOneLaneIsPopped", 0),
          Variant.of(
                  "a stored pop stays granted after its entry",
                  NODE + "StoredPops.java",
                  "pop.isGranted = false",
                  "pop.isGranted = true",
                  1,
                  "^put-backs|EXISTS")
              .under("EarlyPopTest#anUnusedGrantEndsWithItsEntry", 0),
          Variant.of(
                  "a stored pop passes a push at another leader",
                  NODE + "EarlyPops.java",
                  "proposer.leads.getAsBoolean() &&",
                  "",
                  1,
                  "expected: <.{2}key")
              .under("EarlyPopTest#anEarlierPushAtAnotherLeaderIsServedFirst", 0),
          Variant.of(
                  "a timeout does not revoke the stored pops",
                  ROUTER + "BlockedCommand.java",
                  "permission.isAway()",
                  "false",
                  1,
                  PUT_BACK)
              .under("EarlyPopTest#aTimeoutThatCrossesAPushTakesNothing", 0));
}
