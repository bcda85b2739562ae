package io.pontoon.router.cluster;

import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Sends one loop's archive requests to nodes, and passes on their replies. */
@NullMarked
public final class ArchiveRequests {
  private final NodeLinks nodes;
  private final Runnable wake;
  private final Map<Long, Consumer<ArchiveReply>> listeners = new HashMap<>();
  private long serial;

  ArchiveRequests(NodeLinks nodes, Runnable wake) {
    this.nodes = nodes;
    this.wake = wake;
  }

  /** Returns a new ID, whose replies go to the listener until {@link #close}. */
  public long open(Consumer<ArchiveReply> listener) {
    listeners.put(++serial, listener);
    return serial;
  }

  public void close(long id) {
    listeners.remove(id);
  }

  /** Returns false if the node cannot be reached now. */
  public boolean send(int node, ArchiveRequest request) {
    NodeLink link = nodes.find(node);
    wake.run();
    return link != null && link.ask(request);
  }

  void onReply(ArchiveReply reply) {
    Consumer<ArchiveReply> listener = listeners.get(reply.id());
    if (listener != null) {
      listener.accept(reply);
    }
  }
}
