package io.pontoon.router.request;

import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.CommandQueue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/**
 * One client as {@code CLIENT LIST} describes it: the fields of Redis 8.8 in their order, then our
 * own. Used on the client's loop.
 */
@NullMarked
public final class ClientFields {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final ClientContext client;
  private final ClientState state;
  private final long now;
  private final Map<String, Object> fields = new LinkedHashMap<>();

  private ClientFields(ClientContext client) {
    this.client = client;
    this.state = client.state();
    this.now = client.loop().clockNow();
  }

  /** The client's line, without a line end. */
  public static String line(ClientContext client) {
    return line(client, Integer.MAX_VALUE);
  }

  /**
   * The client's line with each value cut to {@code valueMax}, because clients choose their names.
   */
  public static String line(ClientContext client, int valueMax) {
    ClientFields of = new ClientFields(client);
    of.addConnection();
    of.addMemory();
    of.addSession();
    of.addTraffic();
    StringJoiner all = new StringJoiner(" ");
    of.fields.forEach((name, value) -> {
      String text = value.toString();
      all.add(name + "=" + text.substring(0, Math.min(text.length(), valueMax)));
    });
    StringBuilder line = new StringBuilder(all.toString());
    client.state().describeReads(line);
    return line.toString();
  }

  /** Bytes of replies and messages that the client's socket has not taken. */
  public static long outputBytes(ClientContext client) {
    Pushes pushes = client.pushesIfAny();
    return client.transport().unsentBytes() + (pushes == null ? 0 : pushes.bytes());
  }

  /** Bytes that the router holds for the client. */
  public static long totalBytes(ClientContext client) {
    return client.transport().queryBytes()
        + queuedBytes(client)
        + client.transaction().heldBytes()
        + outputBytes(client);
  }

  private static long queuedBytes(ClientContext client) {
    CommandQueue queue = client.queue();
    return queue == null ? 0 : queue.bytes();
  }

  private void addConnection() {
    ClientState.Listening listening = state.listening.get();
    fields.put("id", state.id());
    fields.put("addr", state.address());
    fields.put("laddr", state.localAddress());
    fields.put("fd", 0);
    fields.put("name", state.name);
    fields.put("age", state.ageSeconds(now));
    fields.put("idle", (now - state.lastNanos) / SECOND_NANOS);
    fields.put("flags", flags(listening));
    fields.put("db", state.database);
    fields.put("sub", listening.channels());
    fields.put("psub", listening.patterns());
    fields.put("ssub", listening.shardChannels());
    fields.put("multi", client.transaction().queued());
    fields.put("watch", client.transaction().watchedCount());
  }

  private String flags(ClientState.Listening listening) {
    String flags =
        (listening.isSubscribed() ? "P" : "")
            + (client.blocked().waiting() != null ? "b" : "")
            + (client.transaction().isOpen() ? "x" : "")
            + listening.trackingFlags()
            + (state.noEvict ? "e" : "")
            + (state.noTouch ? "T" : "");
    return state.monitors ? "O" + flags : flags.isEmpty() ? "N" : flags;
  }

  private void addMemory() {
    long output = outputBytes(client);
    fields.put("qbuf", client.transport().queryBytes());
    fields.put("qbuf-free", 0);
    fields.put("argv-mem", queuedBytes(client));
    fields.put("multi-mem", client.transaction().heldBytes());
    fields.put("rbs", 0);
    fields.put("rbp", 0);
    fields.put("obl", output);
    fields.put("oll", client.replies().size());
    fields.put("omem", output);
    fields.put("omem-shared", 0);
    fields.put("omem-unshared", output);
    fields.put("tot-mem", totalBytes(client));
  }

  private void addSession() {
    ClientTransport transport = client.transport();
    boolean reads = !transport.isInputEnded() && !transport.isClosing();
    fields.put("events", (reads ? "r" : "") + (transport.unsentBytes() > 0 ? "w" : ""));
    fields.put("cmd", state.lastCommand == null ? "NULL" : state.lastCommand.name());
    fields.put("user", state.userName());
    fields.put("redir", state.listening.get().redirect());
    fields.put("resp", state.resp3 ? 3 : 2);
    fields.put("lib-name", state.libName);
    fields.put("lib-ver", state.libVersion);
    fields.put("io-thread", client.loop().clients().indexOf(client.loop()));
  }

  private void addTraffic() {
    fields.put("tot-net-in", state.bytesIn);
    fields.put("tot-net-out", state.bytesOut);
    fields.put("tot-cmds", state.answered);
    fields.put("read-events", state.reads);
    fields.put("avg-pipeline-len-sum", state.commands);
    fields.put("avg-pipeline-len-cnt", state.batches);
    boolean isBehind = client.transport().unsentBytes() > 0;
    fields.put("omem-age", isBehind ? (now - state.caughtUpNanos) / SECOND_NANOS : 0);
  }
}
