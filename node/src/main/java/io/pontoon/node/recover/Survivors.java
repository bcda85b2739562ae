package io.pontoon.node.recover;

import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.server.KeyspaceStateMachines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The data directories that are left of a cluster. Each group is read twice, for the plan and for
 * its keys, so that only one group is loaded at a time. No node can start on them until this is
 * closed. Owned by one thread.
 */
public final class Survivors implements AutoCloseable {
  private final KeyspaceStateMachines machines;
  private final List<Disk> disks = new ArrayList<>();
  private final List<Survivor> all = new ArrayList<>();

  /** {@code config}: the settings by which the nodes applied logs from before cluster version 9. */
  public Survivors(NodeConfig config) {
    this(new KeyspaceStateMachines(config));
  }

  public Survivors(KeyspaceStateMachines machines) {
    this.machines = machines;
  }

  /**
   * Reads and checks the log of one more.
   *
   * @throws Disk.DirectoryLockedException when a node runs on it
   * @throws IOException when it is damaged, or of another cluster than those before
   */
  public void add(Path directory) throws IOException {
    disks.add(Disk.readOnly(directory));
    Survivor added = new Survivor(disks.getLast());
    for (Survivor other : all) {
      if (!other.map().cluster().equals(added.map().cluster())
          || !other.fork().equals(added.fork())
          || other.map().clusterId() != added.map().clusterId()) {
        throw new IOException(other + " and " + added + " belong to different clusters");
      }
    }
    all.add(added);
  }

  /** What can be recovered from those that were added: one at least. */
  public RecoveryPlan plan() throws IOException {
    List<SurvivingGroup> groups = new ArrayList<>();
    for (GroupInfo group : map().groups()) {
      int id = group.id();
      Survivor newest = newest(id);
      if (id != GroupInfo.META && newest.end(id).index() > 0) {
        try (OfflineReplica replica = empty(group)) {
          newest.load(group, replica);
          groups.add(SurvivingGroup.of(id, newest.node(), replica, voter -> survives(id, voter)));
        }
      }
    }
    return new RecoveryPlan(map(), groups);
  }

  /** Writes the keys that the plan takes, and the options; returns the number of keys. */
  public long export(RecoveryPlan plan, RdbWriter to) throws IOException {
    long keys = 0;
    ClusterSettings ofGroups = map().settings().ofGroups(map().version());
    for (SurvivingGroup surviving : plan.groups()) {
      GroupInfo group = map().group(surviving.id());
      try (OfflineReplica replica = empty(group)) {
        newest(group.id()).load(group, replica);
        replica.commit(plan.transactions()::get);
        replica.commit(plan.rules());
        ofGroups = ofGroups.newer(replica.settings());
        keys += replica.export(plan.slots(group.id()), to);
      }
    }
    to.options(BackupOptions.at(BackupOptions.carried(map().settings()), ofGroups));
    return keys;
  }

  private ClusterMap map() {
    return Collections.max(all, Comparator.comparingLong(one -> one.map().epoch())).map();
  }

  private Survivor newest(int group) {
    return Collections.max(all, Comparator.comparing(one -> one.end(group)));
  }

  private boolean survives(int group, int replica) {
    return all.stream().anyMatch(one -> one.isReplica(group, replica));
  }

  private OfflineReplica empty(GroupInfo group) {
    return new OfflineReplica(machines.create(group, map().clusterId()));
  }

  @Override
  public void close() throws IOException {
    for (Disk disk : disks) {
      disk.close();
    }
  }
}
