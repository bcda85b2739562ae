package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import java.util.ArrayList;
import java.util.List;

/**
 * Where the data goes: a router, or a node's client port.
 *
 * @param connections over how many the keys are spread
 */
public record Destination(Endpoint place, int connections) {
  /** Connections that are open. */
  record Pipelines(List<Pipeline> all) implements AutoCloseable {
    @Override
    public void close() {
      all.forEach(Pipeline::close);
    }
  }

  Pipelines open() {
    try (RespConnection probe = place.connect()) {
      probe.ask("DUMP", "pontoon:import"); // it may not know it until an upgrade is finished
    }
    List<Pipeline> pipelines = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      pipelines.add(new Pipeline(place));
      pipelines.getLast().keepOrderAcrossKeys(false); // the keys of a dump are independent
    }
    return new Pipelines(List.copyOf(pipelines));
  }
}
