package io.pontoon.ops.monitoring;

import java.util.List;

/**
 * One dashboard.
 *
 * @param id its name in addresses and as a file; never changed, since people keep links
 * @param question what it answers
 * @param events drawn into all graphs, as annotations
 */
record Dashboard(
    String id, String title, String question, List<Panel> panels, List<Panel.Query> events) {
  Dashboard {
    panels = List.copyOf(panels);
    events = List.copyOf(events);
  }
}
