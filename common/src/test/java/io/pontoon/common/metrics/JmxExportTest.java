package io.pontoon.common.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class JmxExportTest {
  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();

  private Object read(String name, String attribute) throws JMException {
    return server.getAttribute(new ObjectName("pontoon:" + name), attribute);
  }

  @Test
  void eachSourceHasItsOwnBeansUntilTheExportIsClosed() throws JMException {
    Metrics first = new Metrics(MetricName.Of.NODE, "1");
    Metrics second = new Metrics(MetricName.Of.NODE, "2");
    Metrics router = new Metrics(MetricName.Of.ROUTER, "6379");
    first.gauge(MetricName.KEYS, () -> 7);
    second.gauge(MetricName.KEYS, () -> 8);
    try (var _ = new JmxExport(List.of(first, second, router))) {
      first.histogram(MetricName.WAL_FSYNC).record(16);
      router.counter(MetricName.COMMANDS, "get").add(3);
      router.counter(MetricName.COMMANDS, "a,b=*").increment();
      assertEquals(7L, read("node=1,type=gauges,name=pontoon_keys", "Value"));
      assertEquals(8L, read("node=2,type=gauges,name=pontoon_keys", "Value"));
      assertEquals(16L, read("node=1,type=histograms,name=pontoon_wal_fsync_seconds", "Max"));
      String counters = "router=6379,type=counters,name=";
      assertEquals(3L, read(counters + "pontoon_commands_total.get", "Count"));
      assertEquals(1L, read(counters + ObjectName.quote("pontoon_commands_total.a,b=*"), "Count"));
    }
    assertEquals(Set.of(), server.queryNames(new ObjectName("pontoon:*"), null));
  }
}
