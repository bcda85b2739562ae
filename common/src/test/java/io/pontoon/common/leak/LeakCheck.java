package io.pontoon.common.leak;

import java.util.List;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a module's run if a buffer has leaked. It checks once, at the end, because a leak shows
 * only after a garbage collection, and a full one after each test would be slow.
 */
public final class LeakCheck implements BeforeAllCallback {
  private static final int SHOWN_MAX = 10;

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .getOrComputeIfAbsent(LeakCheck.class, _ -> (AutoCloseable) LeakCheck::assertNoLeaks);
  }

  private static void assertNoLeaks() {
    List<String> reports = RecordedLeaks.take(_ -> true);
    if (!reports.isEmpty()) {
      throw new AssertionError(
          reports.size()
              + " kinds of Netty's buffers have leaked; release them, also in test fixtures:\n"
              + String.join("\n", reports.stream().limit(SHOWN_MAX).toList()));
    }
  }
}
