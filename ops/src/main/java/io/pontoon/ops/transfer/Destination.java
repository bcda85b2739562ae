package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.transfer.key.Pipeline;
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
    Pipelines pipelines = new Pipelines(new ArrayList<>());
    try {
      for (int i = 0; i < connections; i++) {
        pipelines.all.add(new Pipeline(place));
        pipelines.all.getLast().keepOrderAcrossKeys(false); // the keys of a dump are independent
      }
      return pipelines;
    } catch (RuntimeException e) {
      pipelines.close();
      throw e;
    }
  }
}
