package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends a dump and the stream to one follower. One chunk is in flight at a time, so a slow follower
 * takes no memory and delays nobody. Owned by the event loop.
 */
@NullMarked
final class Feed {
  /** The seconds after which a follower is given up, as by Redis's default repl-timeout. */
  static final int TIMEOUT_TICKS = 60;

  static final int CHUNK_BYTES = 256 << 10;

  /** The states, of which the first three are named as in Redis's INFO. */
  enum State {
    WAIT_BGSAVE,
    SEND_BULK,
    ONLINE,
    ENDED
  }

  private final Connection connection;
  private final Channel channel;
  private final Backlog backlog;
  private final MirrorStatus status;

  /** Whether it came by PSYNC. Clients of SYNC get no offset, and never acknowledge. */
  private final boolean isPsync;

  private State state = State.WAIT_BGSAVE;
  private String history = "";
  private long offset;
  private long acknowledged;
  private long reported = -1;
  private @Nullable Slice dump;
  private long dumpSent;
  private boolean isWriting;
  private int stalledTicks;
  private int silentTicks;

  Feed(Connection connection, Backlog backlog, MirrorStatus status, boolean isPsync) {
    this.connection = connection;
    this.channel = connection.channel();
    this.backlog = backlog;
    this.status = status;
    this.isPsync = isPsync;
  }

  void resume(long from) {
    send("+CONTINUE" + (options().knowsPsync2 ? " " + backlog.id() : "") + "\r\n");
    begin(State.ONLINE, from);
  }

  /** Sends a complete dump file, which shows the data at offset {@code at}. */
  void load(Slice file, long at) {
    announce(file.length(), at);
    dump = file;
    begin(State.SEND_BULK, at);
  }

  void load(byte[] smallDump, long at) {
    announce(smallDump.length, at);
    connection.send(smallDump);
    begin(State.SEND_BULK, at);
  }

  private void announce(long dumpBytes, long at) {
    status.fullSyncs.inc();
    send((isPsync ? "+FULLRESYNC " + backlog.id() + " " + at + "\r\n$" : "$") + dumpBytes + "\r\n");
  }

  private void begin(State first, long at) {
    state = first;
    history = backlog.id();
    offset = at;
    acknowledged = at;
    channel.flush();
    pump();
  }

  /** Answers a follower that waits for a dump with an error. */
  void refuse(String error) {
    state = State.ENDED;
    connection.refuse(error);
  }

  /** Sends the next chunk, if there is one and none is in flight. */
  void pump() {
    if (state == State.SEND_BULK && !isWriting) {
      if (dump != null && dumpSent < dump.length()) {
        write(dump.part(dumpSent, CHUNK_BYTES));
        return;
      }
      dump = null;
      silentTicks = 0;
      state = State.ONLINE;
      if (options().wantsOnlyDump) {
        end();
      }
    }
    if (state != State.ONLINE) {
      return;
    } else if (!history.equals(backlog.id())) {
      end();
    } else if (offset < backlog.start()) {
      drop("it fell out of the backlog, and must load a dump; raise mirror.backlog-max");
    } else if (!isWriting && offset < backlog.end()) {
      write(backlog.after(offset, CHUNK_BYTES));
    } else if (!isWriting && status.isStopping) {
      end();
    }
  }

  private void write(Slice chunk) {
    isWriting = true;
    try {
      channel.writeAndFlush(chunk.message(channel)).addListener(done -> written(chunk, done));
    } catch (IOException failed) {
      drop("cannot read " + chunk.file() + ": " + ErrorText.of(failed));
    }
  }

  private void written(Slice chunk, Future<?> done) {
    if (!done.isSuccess()) {
      connection.fail(done.cause());
      return;
    }
    status.sentBytes.inc(chunk.length());
    connection.later(() -> {
      if (state == State.SEND_BULK) {
        dumpSent += chunk.length();
      } else {
        offset += chunk.length();
      }
      isWriting = false;
      stalledTicks = 0;
      pump();
    });
  }

  /** Is called once a second. */
  void tick() {
    if (state == State.WAIT_BGSAVE && channel.isWritable()) {
      send("\n");
      channel.flush();
    } else if (state != State.ENDED && isWriting && ++stalledTicks > TIMEOUT_TICKS) {
      drop("it has read almost nothing for " + TIMEOUT_TICKS + " s");
    } else if (state == State.ONLINE && ++silentTicks > TIMEOUT_TICKS && isPsync) {
      drop("it has not acknowledged for " + TIMEOUT_TICKS + " s");
    }
  }

  /** Notes any input. A replica that loads a dump sends only newlines. */
  void heard() {
    silentTicks = 0;
  }

  void acknowledge(long received) {
    reported = received <= backlog.end() ? received : -1;
    acknowledged = Math.clamp(received, acknowledged, Math.max(acknowledged, backlog.end()));
  }

  void drop(String why) {
    state = State.ENDED;
    status.droppedFollowers.inc();
    connection.drop(why);
  }

  private void end() {
    state = State.ENDED;
    connection.end();
  }

  private void send(String text) {
    connection.send(text.getBytes(US_ASCII));
  }

  boolean isPsync() {
    return isPsync;
  }

  State state() {
    return state;
  }

  SyncOptions options() {
    return connection.options();
  }

  /** The dump that it is reading, or null. */
  @Nullable Slice dump() {
    return state == State.SEND_BULK ? dump : null;
  }

  /** Whether it reads the stream, now or after its dump. */
  boolean needsStream() {
    return (state == State.SEND_BULK || state == State.ONLINE) && !options().wantsOnlyDump;
  }

  /** The offset up to which the stream was sent. */
  long sent() {
    return offset;
  }

  /** The offset that the follower is known to have. */
  long confirmed() {
    return isPsync ? acknowledged : offset;
  }

  /** Its last acknowledgement, or -1. Unlike {@link #confirmed}, a dump does not count. */
  long reported() {
    return reported;
  }

  int silentSeconds() {
    return silentTicks;
  }

  Channel channel() {
    return channel;
  }
}
