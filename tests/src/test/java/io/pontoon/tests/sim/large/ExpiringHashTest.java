package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class ExpiringHashTest extends Scenario {
  @Test
  void aScriptRenamesALargeHashWithExpiringFieldsToAnotherGroup() {
    start(1);
    String from = key(1);
    String to = key(2);
    check("HSET %s f %s g v".formatted(from, "x".repeat(5_000)), ":2");
    check("HPEXPIRE " + from + " 3000 FIELDS 1 f", "[:1]");
    assertTrue(call("SORT " + from + " GET key*").startsWith("-WRONGTYPE"));
    check(
        "EVAL redis.call('rename',KEYS[1],KEYS[2])return(redis.call('hlen',KEYS[2])) 2 "
            + from
            + " "
            + to,
        ":2");
    check("HSTRLEN " + to + " f", ":5000");
    pass(4 * SECOND);
    check("HGETALL " + to, "[$g, $v]");
    check("DBSIZE", ":1");
  }
}
