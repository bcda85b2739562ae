package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class RouterWarmUpTest {
  private int asked;

  @Test
  void theScratchClusterAnswersEveryRoundOfTheWorkloadWithoutAnError() throws Exception {
    assertEquals(200, RouterWarmUp.onScratchCluster(() -> ++asked > 200));
  }
}
