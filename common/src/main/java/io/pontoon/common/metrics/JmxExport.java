package io.pontoon.common.metrics;

import com.codahale.metrics.jmx.JmxReporter;
import java.util.List;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.jspecify.annotations.NullMarked;

/**
 * Shows registries as MBeans of this JVM until it is closed, including series that are added later.
 * It opens no port: remote access is an option of the JVM.
 */
@NullMarked
public final class JmxExport implements AutoCloseable {
  private static final String DOMAIN = "pontoon";

  private final List<JmxReporter> reporters;

  public JmxExport(List<Metrics> sources) {
    reporters = sources.stream().map(JmxExport::reporter).toList();
    reporters.forEach(JmxReporter::start);
  }

  private static JmxReporter reporter(Metrics source) {
    // One process may run several nodes and routers, so each name includes its owner.
    String owner = source.of().word() + "=" + source.id();
    return JmxReporter.forRegistry(source.registry())
        .inDomain(DOMAIN)
        .createsObjectNamesWith((type, domain, key) -> name(owner, type, key))
        .build();
  }

  private static ObjectName name(String owner, String type, String key) {
    String value = key.matches("[\\w.|-]+") ? key : ObjectName.quote(key);
    try {
      return new ObjectName(DOMAIN + ":" + owner + ",type=" + type + ",name=" + value);
    } catch (MalformedObjectNameException e) {
      throw new IllegalArgumentException("no MBean can be named after " + owner, e);
    }
  }

  @Override
  public void close() {
    reporters.forEach(JmxReporter::close);
  }
}
