package io.pontoon.tests.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.protocol.RunModel.Client;
import io.pontoon.tests.protocol.RunModel.Flaw;
import io.pontoon.tests.protocol.RunModel.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks {@link RunModel}: a pipeline over two groups keeps its order alongside any two other
 * clients, and loses it if any rule of the protocol is dropped.
 */
class RunModelTest {
  /**
   * The combinations of clients. Transactions lock the groups in ascending order, as they do when
   * they may wait.
   */
  private static List<List<Client>> casts() {
    List<Client> others = new ArrayList<>(List.of(new Client(Kind.TRANSACTION, 0)));
    for (Kind kind : List.of(Kind.RUN, Kind.JOINT_RUN, Kind.WRITER, Kind.READER)) {
      others.addAll(List.of(new Client(kind, 0), new Client(kind, 1)));
    }
    List<List<Client>> casts = new ArrayList<>();
    for (int first = 0; first < 2; first++) {
      for (int i = 0; i < others.size(); i++) {
        for (int j = i; j < others.size(); j++) {
          for (Kind kind : List.of(Kind.RUN, Kind.JOINT_RUN)) {
            casts.add(List.of(new Client(kind, first), others.get(i), others.get(j)));
          }
        }
      }
    }
    return casts;
  }

  private static String firstViolation(Flaw flaw) {
    return casts().stream()
        .map(cast -> RunModel.explore(cast, flaw).violation())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("none");
  }

  @Test
  void everyInterleavingIsOneThatRedisCouldHave() {
    assertEquals("none", firstViolation(Flaw.NONE));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void withoutOneRuleTheOrderIsLost(Flaw flaw) {
    String violation = firstViolation(flaw);
    assertTrue(violation.startsWith("out of order"), violation);
  }
}
