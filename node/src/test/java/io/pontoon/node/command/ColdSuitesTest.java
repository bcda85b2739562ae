package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.ClassNameFilter.excludeClassNamePatterns;
import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import io.pontoon.common.env.Disk;
import io.pontoon.node.store.TestTier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs the unit tests of all commands again, with every value swept to a real file after each call.
 * The mapping is read-only, so a command that changes a value without copying it stops the JVM.
 */
@Tag("integration")
class ColdSuitesTest {
  @Test
  void commandsBehaveAlikeOnColdValues(@TempDir Path directory) throws IOException {
    SummaryGeneratingListener results = new SummaryGeneratingListener();
    try (Disk disk = Disk.lock(directory)) {
      TestTier tier = new TestTier(disk);
      Store.TIER.set(tier);
      LauncherFactory.create(
              LauncherConfig.builder()
                  .enableTestExecutionListenerAutoRegistration(false)
                  .enableLauncherSessionListenerAutoRegistration(false)
                  .build())
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectPackage(getClass().getPackageName()))
                  .filters(
                      includeClassNamePatterns(".*(Test|Properties)"),
                      excludeClassNamePatterns(".*\\.Cold\\w*Test"),
                      TagFilter.excludeTags("long", "integration"))
                  .configurationParameter("jqwik.reporting.onlyfailures", "true")
                  .configurationParameter("jqwik.database", "")
                  .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                  .build(),
              results);
      assertEquals(List.of(), tier.failures);
      assertTrue(tier.reads() > 10_000, "cold reads: " + tier.reads());
    } finally {
      Store.TIER.remove();
    }
    StringWriter failures = new StringWriter();
    results.getSummary().printFailuresTo(new PrintWriter(failures), 12);
    assertEquals(0, results.getSummary().getTotalFailureCount(), failures.toString());
  }
}
