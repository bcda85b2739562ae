package io.pontoon.common.command;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The PUBLISH and SPUBLISH commands of a script. They are put off until it has committed, since a
 * message cannot be undone. From a group they travel in front of the script's reply.
 *
 * <p>Not thread-safe: owned by whoever runs the script.
 */
public final class Publications {
  /** One after the other, as {@link CommandCodec} writes them. */
  private final ByteWriter commands = new ByteWriter(0);

  /** A PUBLISH or SPUBLISH. {@code place}: see {@link #addQueued}, or {@link #OF_SCRIPT}. */
  public record Message(CommandSpec spec, Args args, int place) {
    public static final int OF_SCRIPT = -1;
  }

  /** Whether commands of this row belong here. */
  public static boolean takes(CommandSpec spec) {
    return spec.name().equals("publish") || spec.name().equals("spublish");
  }

  public void add(CommandSpec spec, Args args) {
    int at = commands.extend(CommandCodec.sizeBound(args));
    commands.truncate(CommandCodec.write(commands.array(), at, spec.id(), 0, args));
  }

  /**
   * Adds one that a transaction has queued. Element {@code place} of the transaction's reply is a
   * placeholder for its number of receivers.
   */
  public void addQueued(CommandSpec spec, Args args, int place) {
    byte[] number = Integer.toString(place).getBytes(StandardCharsets.US_ASCII);
    add(spec, Args.of(List.of(args.bytes(0), args.bytes(1), number)));
  }

  /** What they take; 0 when there are none. */
  public int bytes() {
    return commands.length();
  }

  public void clear() {
    commands.clear();
  }

  /** In their order; the arguments stay valid until {@link #clear}. */
  public List<Message> messages(CommandTable table) {
    List<Message> messages = new ArrayList<>();
    for (int at = 0; at < commands.length(); ) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.array(), at));
      Args args = new Args();
      at = CommandCodec.readArgs(commands.array(), at, commands.length(), args);
      messages.add(
          args.count() == 2
              ? new Message(spec, args, Message.OF_SCRIPT)
              : new Message(
                  spec,
                  Args.of(List.of(args.bytes(0), args.bytes(1))),
                  Integer.parseInt(args.text(2))));
    }
    return messages;
  }

  /** Writes what stands before the reply: nothing when there are none. */
  public void write(RespWriter to) {
    if (bytes() > 0) {
      to.raw(new Signal.Publishes(bytes()).reply());
      to.raw(commands.array(), 0, bytes());
    }
  }

  /** How many bytes {@link #write} has put before this reply. */
  public static int prefixLength(byte[] reply, int offset, int length) {
    return Signal.of(reply, offset, length) instanceof Signal.Publishes(int bytes)
        ? Signal.Publishes.BYTES + bytes
        : 0;
  }

  /** Adds those that stand before this reply. */
  public void read(byte[] reply, int offset, int length) {
    if (Signal.of(reply, offset, length) instanceof Signal.Publishes(int bytes)) {
      int at = commands.extend(bytes);
      System.arraycopy(reply, offset + Signal.Publishes.BYTES, commands.array(), at, bytes);
    }
  }
}
