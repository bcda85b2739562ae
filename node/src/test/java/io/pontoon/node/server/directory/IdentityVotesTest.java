package io.pontoon.node.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityVotesTest {
  private static List<Integer> othersOf(int nodes) {
    List<Integer> others = new ArrayList<>();
    for (int id = 2; id <= nodes; id++) {
      others.add(id);
    }
    return others;
  }

  @ParameterizedTest(name = "of {0} nodes {1} others must have noted it")
  @CsvSource({"1, 0", "2, 1", "3, 2", "4, 2", "5, 3", "6, 3", "7, 4"})
  void howManyMustHaveNotedIt(int nodes, int needed) {
    IdentityVotes identityVotes = new IdentityVotes(othersOf(nodes));
    for (int noted = 0; noted < needed; noted++) {
      assertFalse(identityVotes.isComplete(), noted + " are not enough");
      assertEquals(needed - noted, identityVotes.missing());
      identityVotes.noted(2 + noted);
      identityVotes.noted(2 + noted);
    }
    assertTrue(identityVotes.isComplete());
    assertEquals(0, identityVotes.missing());
  }

  @Test
  void oneThatNotedAnotherIsEnoughToRefuse() {
    IdentityVotes identityVotes = new IdentityVotes(othersOf(5));
    identityVotes.noted(2);
    identityVotes.noted(3);
    identityVotes.taken();
    identityVotes.noted(4);
    identityVotes.noted(5);
    assertFalse(identityVotes.isComplete());
    assertTrue(identityVotes.isTaken());
  }

  @Test
  void aStrangersWordDoesNotCount() {
    IdentityVotes identityVotes = new IdentityVotes(othersOf(3));
    identityVotes.noted(2);
    identityVotes.noted(9);
    identityVotes.noted(1);
    assertFalse(identityVotes.isComplete());
  }

  /** Every way in which the others can have noted one directory or the other, or none. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7})
  void twoDirectoriesOfOneNodeAreNeverBothRegistered(int nodes) {
    List<Integer> others = othersOf(nodes);
    int ways = (int) Math.pow(3, others.size());
    for (int way = 0; way < ways; way++) {
      IdentityVotes one = new IdentityVotes(others);
      IdentityVotes other = new IdentityVotes(others);
      int rest = way;
      for (int peer : others) {
        switch (rest % 3) {
          case 1 -> one.noted(peer);
          case 2 -> other.noted(peer);
          default -> {}
        }
        rest /= 3;
      }
      assertFalse(one.isComplete() && other.isComplete(), "way " + way);
    }
  }
}
