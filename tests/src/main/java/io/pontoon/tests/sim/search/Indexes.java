package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps replacing the search indexes: it creates one, waits until it is built, and
 * drops the oldest. It also adds fields. The first two indexes are never dropped, so that they live
 * through all faults.
 */
@NullMarked
final class Indexes implements Work {
  private static final int PERMANENT = 2;
  private static final double REPLACEMENTS = 0.05;

  static final class Index {
    final String name;
    final boolean isJson;
    final boolean hasGraph;
    boolean isCreated;

    /** Set before the first {@code FT.DROPINDEX} is sent. */
    boolean mayBeDropped;

    Index(int number, boolean hasGraph) {
      this.name = "index" + number;
      this.isJson = number % 2 == 1;
      this.hasGraph = hasGraph;
    }
  }

  private final List<Index> complete = new ArrayList<>();
  private final ArrayDeque<Index> dropping = new ArrayDeque<>();
  private @Nullable Index building;
  private int created;
  private int alterations;

  /** The indexes that are fully built, and so must return complete results. */
  List<Index> complete() {
    return complete;
  }

  boolean isBuilding() {
    return building != null && building.isCreated;
  }

  /** Whether the permanent indexes and every later one are complete. */
  boolean areComplete() {
    return building == null && created >= PERMANENT;
  }

  @Override
  public SimProcess server(SimWorld world, SimRandom random) {
    return world.router(random);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    if (!dropping.isEmpty()) {
      return List.of(new Exchange("FT.DROPINDEX " + dropping.getFirst().name, this::onDropped));
    }
    Index index = building;
    if (index == null && created >= PERMANENT && !client.chance().chance(REPLACEMENTS)) {
      return List.of(
          client.chance().chance(REPLACEMENTS)
              ? alter(client.chance().pick(complete))
              : new Exchange("FT._LIST", this::onListed));
    }
    if (index == null) {
      index = new Index(created++, client.chance().chance(0.5));
      building = index;
    }
    return List.of(index.isCreated ? info(index) : create(index));
  }

  private static PendingCommand create(Index index) {
    return new Exchange(
        "FT.CREATE "
            + index.name
            + " "
            + Fields.schema(Document.PREFIX, index.isJson, index.hasGraph),
        reply -> {
          index.isCreated = !reply.isError() || reply.text().equals("Index already exists");
          if (!index.isCreated) {
            SearchWork.requireTransient("FT.CREATE " + index.name, reply);
          }
        });
  }

  private PendingCommand alter(Index index) {
    String command =
        "FT.ALTER %s SCHEMA ADD %sadded%d TAG"
            .formatted(index.name, index.isJson ? "$." : "", alterations++);
    return new Exchange(
        command,
        reply -> {
          if (reply.isError()) {
            SearchWork.requireTransient(command, reply);
          }
        });
  }

  private PendingCommand info(Index index) {
    return new Exchange(
        "FT.INFO " + index.name,
        reply -> {
          if (reply.isError()) {
            SearchWork.requireTransient("FT.INFO " + index.name, reply);
          } else if ("0".equals(SearchWork.valueOf(reply, "indexing"))) {
            completed(index);
          }
        });
  }

  private void completed(Index index) {
    building = null;
    complete.add(index);
    if (complete.size() > PERMANENT + 1) {
      dropping.add(complete.remove(PERMANENT));
      dropping.getLast().mayBeDropped = true;
    }
  }

  private void onDropped(Reply reply) {
    if (!reply.isError() || reply.text().equals("Unknown Index name")) {
      dropping.removeFirst();
    } else {
      SearchWork.requireTransient("FT.DROPINDEX", reply);
    }
  }

  private void onListed(Reply reply) {
    if (reply.isError()) {
      SearchWork.requireTransient("FT._LIST", reply);
      return;
    }
    for (Index index : complete) {
      if (reply.elements().stream().noneMatch(name -> name.text().equals(index.name))) {
        throw new SimFailure("a lost index", "FT._LIST lacks " + index.name + ": " + reply);
      }
    }
  }
}
