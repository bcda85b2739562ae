/**
 * Prometheus's alert rules and Grafana's dashboards, made from the rows of {@code MetricName}: a
 * metric that is renamed or loses a label breaks the build here, and not a panel at night. What
 * comes out is kept in {@code ops/prometheus} and {@code ops/grafana}. Knows metrics and commands
 * by their tables, and nothing of nodes and routers.
 */
package io.pontoon.ops.monitoring;
