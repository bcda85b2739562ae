package io.pontoon.tests.together;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.node.replica.machine.SnapshotExport;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotReceiver;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.ops.client.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Backups that are taken while the other tasks go on, and fetched piece by piece. What a dump of
 * them holds must be of one moment: a bank in which nothing is missing, and no write without those
 * that were answered before it.
 */
final class BackedUp implements SharedTask {
  /** How an error begins after which another backup is taken. */
  private static final Set<String> REFUSALS =
      Set.of("CLUSTERDOWN", "BUSY", "TRYAGAIN", "ERR", "INDETERMINATE", "OOM", "MISCONF");

  /** Takes some strings of a dump and judges them. */
  interface Auditor {
    void audit(Map<String, String> dump);
  }

  private final List<Auditor> auditors;
  private final Map<Integer, Backup> underWay = new HashMap<>();
  private int audited;

  BackedUp(Auditor... auditors) {
    this.auditors = List.of(auditors);
  }

  /** How many backups were whole. */
  int audited() {
    return audited;
  }

  @Override
  public boolean locksAllKeys() {
    return true;
  }

  @Override
  public List<Request> next(Asker client) {
    Backup backup = underWay.get(client.number());
    if (backup == null && client.percent(70)) {
      return List.of(new Asked(null, "ECHO", "idle"));
    }
    if (backup == null) {
      backup = new Backup(client.number());
      underWay.put(client.number(), backup);
    }
    return List.of(backup.next());
  }

  @Override
  public List<String[]> last() {
    return List.of();
  }

  @Override
  public void judge(List<Reply> ends) {
    // each was judged when it was whole
  }

  /** One client's backup. */
  private final class Backup {
    private final int client;
    private final Map<String, String> strings = new HashMap<>();
    private String name;
    private SnapshotStore store;
    private final ArrayDeque<BackupPart> left = new ArrayDeque<>();
    private SnapshotReceiver file;

    Backup(int client) {
      this.client = client;
    }

    Request next() {
      if (name == null) {
        return new Asked(this, "BACKUP", "BEGIN");
      }
      BackupPart part = left.peek();
      if (part == null) {
        return new Asked(this, "BACKUP", "END", name);
      }
      String offset = file == null ? "-1" : Long.toString(file.position());
      return new Asked(this, "BACKUP", "READ", name, part.group() + "@" + part.node(), offset);
    }

    void replied(Reply reply) throws IOException {
      if (name == null) {
        name = reply.parts().get(0).text();
        store = SnapshotStore.open(new SimDisk(), NodeFiles.clusterId(reply.parts().get(1).text()));
        for (Reply part : reply.parts().get(3).parts()) {
          left.add(MessageCodec.decode(BackupPart.class, bytes(part)));
        }
      } else if (left.isEmpty()) {
        underWay.remove(client);
        auditors.forEach(auditor -> auditor.audit(strings));
        audited++;
      } else if (reply.isNil()) {
        return; // not yet
      } else if (file == null) {
        List<Reply> facts = reply.parts();
        file = store.receive(id(left.peek()), facts.get(1).number(), facts.get(0).number());
      } else {
        file.chunk(file.position(), bytes(reply));
        if (file.complete()) {
          file.publish();
          file = null;
          read(left.poll());
        }
      }
    }

    private static SnapshotId id(BackupPart part) {
      return new SnapshotId(part.group(), part.index(), part.term());
    }

    private void read(BackupPart part) throws IOException {
      ByteArrayOutputStream dump = new ByteArrayOutputStream();
      RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
      try (SnapshotReader snapshot = store.open(id(part))) {
        SnapshotExport.write(snapshot, part, to, null);
      }
      to.end();
      RdbInput in = new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE);
      RdbReader.read(in, new StringsOfDump(strings));
    }
  }

  private static byte[] bytes(Reply reply) {
    return reply.text().getBytes(StandardCharsets.ISO_8859_1);
  }

  /** {@code backup}: null for a command that only passes the time. */
  private final class Asked extends Request {
    private final Backup backup;

    Asked(Backup backup, String... words) {
      super(words);
      this.backup = backup;
    }

    @Override
    public void sent() {
      // nothing is done to any key
    }

    @Override
    public void replied(Reply reply) {
      if (backup == null) {
        return;
      }
      if (reply.isError()) {
        if (!REFUSALS.contains(reply.text().split(" ", 2)[0])) {
          throw new BrokenPromise("an error for no reason", reply.text());
        }
        lost();
        return;
      }
      try {
        backup.replied(reply);
      } catch (IOException damaged) {
        throw new BrokenPromise("a damaged backup", damaged.toString());
      }
    }

    @Override
    public void lost() {
      if (backup != null) {
        underWay.remove(backup.client);
      }
    }
  }
}
