package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.Execution;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The node's central classes already have too many public methods, so their number only falls. */
@NullMarked
final class PublicMethodsTest {
  record Limit(Class<?> type, int methods) {}

  static List<Limit> limits() {
    return List.of(
        new Limit(Lane.class, 74),
        new Limit(Keyspace.class, 70),
        new Limit(KeyspaceStateMachine.class, 68),
        new Limit(Execution.class, 64),
        new Limit(Replica.class, 64));
  }

  @ParameterizedTest
  @MethodSource("limits")
  void theNumberOfPublicMethodsOnlyFalls(Limit limit) {
    long methods =
        Stream.of(limit.type.getDeclaredMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
            .count();
    String has = limit.type.getSimpleName() + " has " + methods + " public methods";
    assertTrue(methods <= limit.methods, has + "; put the new one into a class for its subject");
    assertTrue(methods >= limit.methods, has + "; lower its limit in this test to that number");
  }
}
