package io.pontoon.tests.scale;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("integration")
class ScaleRunTest {
  private static Level level;

  /** Silences the controller, which logs every move. */
  @BeforeAll
  static void quiet() {
    level = root().getLevel();
    root().setLevel(Level.OFF);
  }

  @AfterAll
  static void loud() {
    root().setLevel(level);
  }

  private static Logger root() {
    return (Logger) LoggerFactory.getLogger("ROOT");
  }

  @Test
  void aSmallModelConvergesAndIsReported() {
    ScaleRun.Result result = ScaleRun.of(new ScaleModel(18, 1));
    assertTrue(result.leaderMove().loopBytes() > 0 && result.leaderMove().loopBytes() < 1_000);
    assertTrue(result.growth().replicas() > 0 && result.growth().rounds().orElseThrow() > 0);
    assertTrue(result.zoneLoss().replicas() >= 170, "a third of the replicas is rebuilt");
    ScaleReport report = new ScaleReport();
    report.add("model 18", result);
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    assertTrue(
        text.toString().contains("lost zone: rounds") && text.toString().contains("Modelled are"));
  }

  @Tag("long")
  @Test
  void aThousandNodesCostLittleMoreThanFewer() {
    ScaleRun.Result thirty = ScaleRun.of(new ScaleModel(30, 1));
    ScaleRun.Result hundred = ScaleRun.of(new ScaleModel(100, 1));
    ScaleRun.Result thousand = ScaleRun.of(new ScaleModel(1_000, 1));
    String all = thirty + "\n" + hundred + "\n" + thousand;
    assertTrue(thousand.leaderMove().loopBytes() < 1_000, all);
    for (ToDoubleFunction<ScaleRun.Result> figure :
        List.<ToDoubleFunction<ScaleRun.Result>>of(
            result -> result.idle().max().messages(),
            result -> result.idle().max().bytes(),
            result -> result.idle().max().sockets())) {
      assertTrue(figure.applyAsDouble(thousand) <= 2 * figure.applyAsDouble(hundred), all);
    }
    assertTrue(rounds(thousand.growth()) <= 2 * rounds(thirty.growth()), all);
    assertTrue(rounds(thousand.zoneLoss()) <= 2 * rounds(thirty.zoneLoss()), all);
  }

  private static int rounds(ScaleRun.Convergence convergence) {
    return convergence.rounds().orElseThrow();
  }
}
