package io.pontoon.ops.source;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists and reads the keys of a {@link Source} with ordinary commands. It follows a cluster's
 * redirections and repeats what a broken connection has interrupted. Not thread-safe.
 */
@NullMarked
public final class KeyReader implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int RETRY_MILLIS = 100;

  /** The number of keys requested at a time. The server buffers their values. */
  private static final int BATCH = 250;

  /**
   * The target size of a batch's replies. The next batch has fewer keys if the last one suggests
   * that it would be larger.
   */
  private static final long BATCH_BYTES = 16 << 20;

  private static final Pattern TEMPORARY =
      Pattern.compile("(?s)(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|LOADING|BUSY|MASTERDOWN) .*");

  private static final Pattern NO_SUCH_DATABASE =
      Pattern.compile("(?i)out of range|invalid DB index|cluster mode|unknown command");

  /** Receives one key's reply to DUMP, and its deadline in ms since 1970 or -1. */
  public interface Values {
    void accept(int index, Reply dump, long expireAt);
  }

  private interface Replies {
    void accept(int index, List<Reply> replies);
  }

  /** A command whose first argument is a key. A reply above {@code bytesMax} becomes an error. */
  private record Read(String name, List<String> rest, boolean returnsErrors, long bytesMax) {
    static List<Read> of(String... names) {
      return of(Long.MAX_VALUE, names);
    }

    static List<Read> of(long bytesMax, String... names) {
      return Stream.of(names).map(name -> new Read(name, List.of(), false, bytesMax)).toList();
    }
  }

  private record Open(RespConnection connection, int database) {}

  private final Source source;
  private final long patienceMillis;
  private final Map<HostPort, Open> connections = new HashMap<>();
  private boolean knowsExpireTime = true;

  /** How many values the next batch asks for; it starts small, since their sizes are unknown. */
  private int dumpBatch = 8;

  /** {@code patienceMillis} is how long a server may stay unavailable. */
  public KeyReader(Source source, long patienceMillis) {
    this.source = source.copy();
    this.patienceMillis = patienceMillis;
  }

  /** The numbers of the databases that may hold keys. */
  public SortedSet<Integer> databases() {
    SortedSet<Integer> numbers = new TreeSet<>(Set.of(0));
    forEachMaster(place -> {
      Reply info = call(place, 0, "INFO", "keyspace");
      if (info == null) {
        return;
      }
      for (String name : SourceServer.fields(info).keySet()) {
        if (name.matches("db[0-9]{1,9}")) {
          numbers.add(Integer.parseInt(name.substring(2)));
        }
      }
      // During an outage Pontoon lists the databases that it last knew, which may be too few.
      boolean isIncomplete = info.isError() || info.utf8().contains("# Stale counts");
      boolean mustProbe = isIncomplete && mayHaveSeveralDatabases(place);
      for (int number = 1; mustProbe && exists(place, number); number++) {
        numbers.add(number);
      }
    });
    return numbers;
  }

  /**
   * Checks that the user may read all keys, by trying each read command in each database. The
   * commands name an unusual key, which only the ACL pattern {@code ~*} matches.
   *
   * @throws SourceException naming the missing permission
   */
  public void requireReadable() {
    List<byte[]> probe = List.of("\u0001import probe".getBytes(StandardCharsets.US_ASCII));
    for (int database : databases()) {
      forEachMaster(place -> {
        Reply page = call(place, database, "SCAN", "0", "COUNT", "1");
        if (page != null && page.isError()) {
          throw refused(place, "SCAN", page);
        }
      });
      types(database, probe);
      dump(database, probe, (i, dump, expireAt) -> {});
    }
  }

  /** Visits every master, including one that is promoted during the visits. */
  private void forEachMaster(Consumer<HostPort> visit) {
    refreshNodes();
    Set<HostPort> visited = new HashSet<>();
    for (boolean isNew = true; isNew; ) {
      isNew = false;
      for (ClusterNodes.Node master : source.nodes().masters()) {
        if (visited.add(master.place())) {
          visit.accept(master.place());
          isNew = true;
        }
      }
    }
  }

  private boolean mayHaveSeveralDatabases(HostPort place) {
    try (SourceServer server = new SourceServer(source.at(place))) {
      return !source.isCluster() || server.mayHaveClusterDatabases();
    }
  }

  private boolean exists(HostPort place, int database) {
    try (RespConnection connection = source.at(place).connect(TIMEOUT_MILLIS)) {
      Reply reply = connection.call("SELECT", Integer.toString(database));
      // Only one kind of error proves that the database does not exist. Any other error leaves that
      // unknown.
      if (reply.isError() && !NO_SUCH_DATABASE.matcher(reply.utf8()).find()) {
        throw refused(place, "INFO, and SELECT " + database + ",", reply);
      }
      return !reply.isError() && database < 1 << 10; // some proxies accept any number
    }
  }

  /** Passes all keys of a database to {@code pages}; a key may be passed twice. */
  public void scan(int database, Consumer<List<byte[]>> pages) {
    forEachMaster(place -> scan(place, database, pages));
  }

  private void scan(HostPort place, int database, Consumer<List<byte[]>> pages) {
    String cursor = "0";
    do {
      Reply page = call(place, database, "SCAN", cursor, "COUNT", "1000");
      if (page == null) {
        return;
      } else if (page.isError()) {
        throw refused(place, "SCAN", page);
      }
      cursor = page.parts().getFirst().utf8();
      List<byte[]> keys = page.parts().get(1).parts().stream().map(Reply::bytes).toList();
      if (!keys.isEmpty()) {
        pages.accept(keys);
      }
    } while (!cursor.equals("0"));
  }

  /**
   * Sends a command that is safe to repeat to the only server, or to any master of a cluster.
   * Returns the reply, even if it is an error.
   */
  public Reply call(int database, String... command) {
    Reply reply = null;
    while (reply == null) {
      reply = call(source.nodes().masters().getFirst().place(), database, command);
    }
    return reply;
  }

  /** Sends a command to one node. Returns null if the node has failed and is no longer a master. */
  private @Nullable Reply call(HostPort place, int database, String... command) {
    Timer down = new Timer();
    for (int round = 0; ; round++, Timer.pause(RETRY_MILLIS)) {
      try {
        Reply reply = connection(place, database).call(command);
        if (!isTemporary(reply)) {
          return reply;
        }
        giveUpAfter(down, round, place + " answers " + command[0] + " with: " + reply.utf8());
      } catch (ServerException e) {
        drop(place);
        giveUpAfter(down, round, ErrorText.of(e));
      }
      refreshNodes();
      if (source.nodes().masters().stream().noneMatch(master -> master.place().equals(place))) {
        return null;
      }
    }
  }

  private void refreshNodes() {
    try {
      source.refresh();
    } catch (ServerException e) {
      // Ignored: the caller reports the failure that caused this refresh.
    }
  }

  /** The reply to TYPE for each key; "none" for one that does not exist. */
  public List<String> types(int database, List<byte[]> keys) {
    String[] types = new String[keys.size()];
    ask(database, keys, Read.of("TYPE"), (i, replies) -> types[i] = replies.getFirst().utf8());
    return List.of(types);
  }

  /**
   * Sends one read for each key and returns the replies, including errors. {@code rest} are the
   * arguments after the key.
   */
  public List<Reply> each(int database, List<byte[]> keys, String command, String... rest) {
    Reply[] all = new Reply[keys.size()];
    Read read = new Read(command, List.of(rest), true, Long.MAX_VALUE);
    ask(database, keys, List.of(read), (i, replies) -> all[i] = replies.getFirst());
    return List.of(all);
  }

  /** Reads the keys' values and deadlines, in any order, and holds only one value at a time. */
  public void dump(int database, List<byte[]> keys, Values to) {
    dump(database, keys, Long.MAX_VALUE, to);
  }

  /** The same, with an error in place of each value whose dump exceeds {@code bytesMax}. */
  public void dump(int database, List<byte[]> keys, long bytesMax, Values to) {
    boolean isAbsolute = knowsExpireTime;
    List<Integer> again = new ArrayList<>();
    ask(
        database,
        keys,
        Read.of(bytesMax, isAbsolute ? "PEXPIRETIME" : "PTTL", "DUMP"),
        (i, replies) -> {
          Reply time = replies.getFirst();
          if (time.isError()) {
            again.add(i);
          } else {
            long base = isAbsolute ? 0 : Clock.system().wallMillis();
            // A TTL of -2 means that the key did not exist. Treat it as absent, even if it was
            // created before DUMP ran.
            Reply dump = time.number() == -2 ? Reply.of('$', null) : replies.getLast();
            to.accept(i, dump, time.number() < 0 ? -1 : base + time.number());
          }
        });
    if (!again.isEmpty()) {
      knowsExpireTime = false; // before Redis 7.0
      List<byte[]> rest = again.stream().map(keys::get).toList();
      dump(
          database, rest, bytesMax, (i, dump, expireAt) -> to.accept(again.get(i), dump, expireAt));
    }
  }

  /** The keys' deadlines in ms since 1970 by this machine's clock; -1 for none. */
  public long[] deadlines(int database, List<byte[]> keys) {
    long[] deadlines = new long[keys.size()];
    ask(
        database,
        keys,
        Read.of("PTTL"),
        (i, replies) -> {
          long left = replies.getFirst().number();
          deadlines[i] = left < 0 ? -1 : Clock.system().wallMillis() + left;
        });
    return deadlines;
  }

  /** Sends the commands for each key to the node that holds it. */
  private void ask(int database, List<byte[]> keys, List<Read> commands, Replies to) {
    boolean dumps = commands.getLast().name.equals("DUMP");
    for (int from = 0, count; from < keys.size(); from += count) {
      count = Math.min(keys.size() - from, dumps ? dumpBatch : BATCH);
      Batch batch = new Batch(database, keys, commands, to);
      IntStream.range(from, from + count).forEach(batch.open::add);
      Timer stuck = new Timer();
      for (int round = 0; !batch.send(); round++) {
        giveUpAfter(stuck, round, batch.trouble);
        Timer.pause(round < 2 ? 0 : RETRY_MILLIS);
      }
      if (dumps) {
        dumpBatch =
            Math.clamp(
                BATCH_BYTES * count / (batch.replyBytes + 1), 1, Math.min(BATCH, 2 * dumpBatch));
      }
    }
  }

  /** Keys whose replies are awaited. */
  private final class Batch {
    final Set<Integer> open = new LinkedHashSet<>();
    String trouble = "a slot has no master";
    long replyBytes;
    private final Map<Integer, HostPort> redirected = new HashMap<>();
    private final Set<Integer> asking = new HashSet<>();
    private final int database;
    private final List<byte[]> keys;
    private final List<Read> commands;
    private final Replies to;

    Batch(int database, List<byte[]> keys, List<Read> commands, Replies to) {
      this.database = database;
      this.keys = keys;
      this.commands = commands;
      this.to = to;
    }

    /** Sends the outstanding reads, and returns whether all keys have been answered. */
    boolean send() {
      List<ClusterNodes.Node> masters = source.nodes().masters();
      Map<HostPort, List<Integer>> byNode = new HashMap<>();
      for (int index : open) {
        HostPort place = redirected.remove(index);
        int slot = source.isCluster() ? Slots.plain(keys.get(index)) : 0;
        for (int i = 0; place == null && i < masters.size(); i++) {
          place = masters.get(i).slots().get(slot) ? masters.get(i).place() : null;
        }
        if (place != null) {
          byNode.computeIfAbsent(place, _ -> new ArrayList<>()).add(index);
        }
      }
      byNode.forEach(this::send);
      if (!open.isEmpty()) {
        refreshNodes();
      }
      return open.isEmpty();
    }

    private void send(HostPort place, List<Integer> indexes) {
      CommandBytes bytes = new CommandBytes();
      for (int index : indexes) {
        for (Read command : commands) {
          if (asking.contains(index)) {
            bytes.begin(1).add("ASKING");
          }
          bytes.begin(2 + command.rest.size()).add(command.name).add(keys.get(index));
          command.rest.forEach(bytes::add);
        }
      }
      try {
        RespConnection connection = connection(place, database);
        connection.send(bytes);
        indexes.forEach(index -> read(place, connection, index));
      } catch (ServerException e) {
        trouble = ErrorText.of(e);
        drop(place);
      } catch (RuntimeException e) {
        drop(place); // the connection has unread replies
        throw e;
      }
    }

    private void read(HostPort place, RespConnection connection, int index) {
      boolean asked = asking.remove(index);
      List<Reply> replies = new ArrayList<>();
      for (int i = 0; i < commands.size(); i++) {
        if (asked) {
          connection.read();
        }
        replies.add(connection.readUpTo(commands.get(i).bytesMax));
      }
      for (int i = 0; i < commands.size(); i++) {
        Reply reply = replies.get(i);
        if (isTemporary(reply)) {
          redirect(place, index, reply.utf8());
          return;
        } else if (reply.isError() && !isTolerated(commands.get(i), reply.utf8())) {
          throw refused(place, commands.get(i).name, reply);
        }
      }
      byte[] last = replies.getLast().bytes();
      replyBytes += last == null ? 0 : last.length;
      to.accept(index, replies);
      open.remove(index);
    }

    private void redirect(HostPort place, int index, String error) {
      trouble = place + " answers: " + error;
      if (error.matches("(MOVED|ASK) [0-9]+ \\S*:[0-9]+")) {
        int colon = error.lastIndexOf(':');
        String host = error.substring(error.lastIndexOf(' ') + 1, colon);
        int port = Integer.parseInt(error.substring(colon + 1));
        redirected.put(index, new HostPort(host.isEmpty() ? place.host() : host, port));
        if (error.startsWith("ASK")) {
          asking.add(index);
        }
      }
    }
  }

  /**
   * Whether the caller can continue after this error. It can if it has asked for errors, if the
   * server lacks PEXPIRETIME, if the value is too large for DUMP, or if the key has just changed.
   */
  private static boolean isTolerated(Read command, String error) {
    return command.returnsErrors
        || command.name.equals("PEXPIRETIME")
        || error.matches("(?s).*(WRONGTYPE|key does not exist).*")
        || (command.name.equals("DUMP") && !error.matches("(?s)(NOPERM|ERR unknown command).*"));
  }

  private static boolean isTemporary(Reply reply) {
    return reply.isError() && TEMPORARY.matcher(reply.utf8()).matches();
  }

  private static SourceException refused(HostPort place, String command, Reply reply) {
    return new SourceException(
        "%s answers %s with: %s; use a user who may read all keys (+@read +select +info ~*)"
            .formatted(place, command, reply.utf8().strip()));
  }

  /**
   * Throws once the retries have lasted too long. The time counts from the end of the first failed
   * attempt, because that attempt may itself have been a long timeout.
   */
  private void giveUpAfter(Timer stuck, int round, String why) {
    if (round == 0) {
      stuck.reset();
    } else if (stuck.millis() > patienceMillis) {
      throw new SourceException(why + "; check that server, or raise --retry-seconds");
    }
  }

  private RespConnection connection(HostPort place, int database) {
    Open open = connections.get(place);
    if (open == null) {
      open = new Open(source.at(place).connect().within(TIMEOUT_MILLIS), 0);
      connections.put(place, open);
    }
    if (open.database != database) {
      Reply reply = open.connection.call("SELECT", Integer.toString(database));
      if (reply.isError()) {
        throw refused(place, "SELECT " + database, reply);
      }
      connections.put(place, new Open(open.connection, database));
    }
    return open.connection;
  }

  private void drop(HostPort place) {
    Open open = connections.remove(place);
    if (open != null) {
      open.connection.close();
    }
  }

  @Override
  public void close() {
    List.copyOf(connections.keySet()).forEach(this::drop);
    source.close();
  }
}
