package io.pontoon.ops.monitoring;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.MetricName.Kind;
import io.pontoon.common.metrics.MetricName.Of;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expressions in Prometheus's query language over rows of {@link MetricName}. What does not fit a
 * row, such as the rate of a gauge or a label that it has not, is refused with an {@link
 * IllegalArgumentException}.
 */
final class PromQl {
  /**
   * The labels that identify a cluster. Helm releases share the default cluster name, and differ in
   * the other two, which the Prometheus Operator adds. Elsewhere those are absent.
   */
  static final String CLUSTER = "namespace, service, cluster";

  static final String NODE = CLUSTER + ", node";

  /** A mirror is named by its port, which outlasts its pods. */
  static final String MIRROR = CLUSTER + ", mirror";

  /** Other programs export {@code process_*} and {@code jvm_*} too, but without these labels. */
  private static final String OWN_PROCESS = "process=~\"(node|router|mirror)[0-9]+|dev\"";

  private static final Pattern MATCHER = Pattern.compile("([a-z_]+)(=|!=|=~|!~)\"[^\"]*\"");

  private final List<String> ofAll;
  private final List<String> ofNodes;

  /**
   * @param ofAll matchers that every selector gets, such as {@code cluster=~"$cluster"}
   * @param ofNodes those that metrics of nodes get besides
   */
  PromQl(List<String> ofAll, List<String> ofNodes) {
    this.ofAll = List.copyOf(ofAll);
    this.ofNodes = List.copyOf(ofNodes);
  }

  /** A duration as Prometheus reads it: whole seconds, or milliseconds. */
  static String time(Duration duration) {
    long millis = duration.toMillis();
    if (millis % 1000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1000;
    if (seconds % 3600 == 0) {
      return seconds / 3600 + "h";
    }
    return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
  }

  /** The gauge's series. */
  String gauge(MetricName name, String... matchers) {
    require(name, Kind.GAUGE);
    return selector(name, "", matchers);
  }

  /** A gauge's values over a time. */
  String over(MetricName name, String window, String... matchers) {
    return gauge(name, matchers) + "[" + window + "]";
  }

  /** How much a counter grows per second. */
  String rate(MetricName name, String window, String... matchers) {
    require(name, Kind.COUNT);
    return "rate(" + selector(name, "", matchers) + "[" + window + "])";
  }

  /** How much a counter has grown. */
  String increase(MetricName name, String window, String... matchers) {
    require(name, Kind.COUNT);
    return "increase(" + selector(name, "", matchers) + "[" + window + "])";
  }

  /** A quantile of a histogram over all series that have the labels of {@code by} in common. */
  String quantile(double q, MetricName name, String window, String by, String... matchers) {
    require(name, Kind.NANOS, Kind.SIZES);
    String buckets = "rate(" + selector(name, "_bucket", matchers) + "[" + window + "])";
    return "histogram_quantile(" + q + ", " + sum(by + ", le", buckets) + ")";
  }

  /** The mean of what a histogram or a summary has taken in. */
  String mean(MetricName name, String window, String by, String... matchers) {
    require(name, Kind.NANOS, Kind.SIZES, Kind.SUMMARY);
    return sum(by, "rate(" + selector(name, "_sum", matchers) + "[" + window + "])")
        + " / "
        + sum(by, "rate(" + selector(name, "_count", matchers) + "[" + window + "])");
  }

  /** The share of time that a summary's or histogram's events take. */
  String share(MetricName name, String window, String... matchers) {
    require(name, Kind.NANOS, Kind.SUMMARY);
    return "rate(" + selector(name, "_sum", matchers) + "[" + window + "])";
  }

  static String sum(String by, String of) {
    return aggregate("sum", by, of);
  }

  static String max(String by, String of) {
    return aggregate("max", by, of);
  }

  static String min(String by, String of) {
    return aggregate("min", by, of);
  }

  static String count(String by, String of) {
    return aggregate("count", by, of);
  }

  /** 1 for each combination of these labels. */
  static String group(String by, String of) {
    return aggregate("group", by, of);
  }

  /** {@code operator}: and, or, or unless; it matches series by these labels only. */
  static String on(String labels, String left, String operator, String right) {
    return "(" + left + ") " + operator + " on (" + labels + ") (" + right + ")";
  }

  static String aggregate(String how, String by, String of) {
    Set<String> known = labels();
    for (String label : by.split(", *")) {
      if (!known.contains(label)) {
        throw new IllegalArgumentException("no metric has a label '" + label + "'");
      }
    }
    return how + " by (" + by + ") (" + of + ")";
  }

  /** All labels that series can have; Prometheus adds from where it has them. */
  private static Set<String> labels() {
    Set<String> labels =
        new java.util.TreeSet<>(
            Set.of("namespace", "service", "cluster", "le", "instance", "alertname"));
    for (MetricName name : MetricName.values()) {
      labels.add(name.of().word());
      labels.addAll(Arrays.asList(name.label().split(",")));
    }
    return labels;
  }

  private static void require(MetricName name, Kind... kinds) {
    if (!Arrays.asList(kinds).contains(name.kind())) {
      throw new IllegalArgumentException(
          name.text() + " is a " + name.kind() + ", not one of " + Arrays.toString(kinds));
    }
  }

  private String selector(MetricName name, String suffix, String... matchers) {
    List<String> all = new ArrayList<>(ofAll);
    if (name.of() == Of.NODE) {
      all.addAll(ofNodes);
    }
    if (!name.text().startsWith("pontoon_")) {
      all.add(OWN_PROCESS);
    }
    for (String matcher : matchers) {
      Matcher parts = MATCHER.matcher(matcher);
      if (!parts.matches()
          || !name.of().word().equals(parts.group(1))
              && !Arrays.asList(name.label().split(",")).contains(parts.group(1))) {
        throw new IllegalArgumentException(name.text() + " has no label for " + matcher);
      }
      all.add(matcher);
    }
    return name.text() + suffix + (all.isEmpty() ? "" : "{" + String.join(",", all) + "}");
  }
}
