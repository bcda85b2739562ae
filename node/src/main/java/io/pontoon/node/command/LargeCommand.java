package io.pontoon.node.command;

import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Uploads.Upload;
import io.pontoon.node.store.Keyspace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The uploaded command that a group is executing, if any. Commands read their arguments from the
 * heap, so the upload is copied there during execution. The exception is the value of a SET, which
 * is copied directly into the keyspace and so may be larger than the heap.
 */
@NullMarked
public final class LargeCommand {
  /**
   * A command flag for a prepared transaction part. It records that {@code
   * GroupSettings.moduleTypes} was set when the part was validated. The commit executes the part
   * with the same setting.
   */
  public static final int TRIED_WITH_MODULES = CommandCodec.ORDERED_READ;

  /**
   * A command flag for a prepared transaction part. It records that {@code
   * GroupSettings.followsRedis8} was set when the part was validated. The commit executes the part
   * with the same setting.
   */
  public static final int TRIED_AS_REDIS_8 = CommandCodec.NO_TOUCH;

  /**
   * A command flag for a prepared transaction part. It records that {@code
   * GroupSettings.followsVersion10} was set when the part was validated. The commit executes the
   * part with the same setting.
   */
  public static final int TRIED_AT_VERSION_10 = CommandCodec.FOLLOWS;

  /** The same as {@link #TRIED_AT_VERSION_10}, for {@code GroupSettings.followsVersion11}. */
  public static final int TRIED_AT_VERSION_11 = CommandCodec.NO_WAIT;

  /** The maximum key length. A key must fit one block of a snapshot. */
  private static final int KEY_MAX = 15 << 20;

  /**
   * The heap overhead of one argument, in bytes. The arguments of a transaction's part cost more,
   * because most of them are keys that get locked.
   */
  private static final int ARGUMENT_COST = 24;

  private static final int PART_ARGUMENT_COST = 256;
  private static final int ELEMENT_COPIES = 2;
  private static final int SET_ARGUMENTS_MAX = 8;
  static final int LONG_WORK = 2 << 20;
  private static final int VARINT_MAX = 5;
  private static final byte[] NOTHING = {};

  private final CommandTable table;
  private final CompoundCommand compound;
  private final Uploads uploads;
  private final CommandSpec run;

  private LongConsumer beforeLongWork = bytes -> {};
  private boolean announced;
  private @Nullable Upload upload;
  private byte[] reference = NOTHING;
  private byte[] array = NOTHING;

  /**
   * The index of the argument that was left in the upload instead of being copied to the heap, or
   * -1. {@link #valueAt} and {@link #valueLength} locate it in the upload.
   */
  private int value = -1;

  private int valueAt;
  private int valueLength;

  public LargeCommand(CommandTable table, Uploads uploads) {
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.uploads = uploads;
    this.run = table.internal("run_upload");
  }

  public void beforeLongWork(LongConsumer listener) {
    beforeLongWork = listener;
  }

  /**
   * Called before a command processes {@code bytes}. If that is a large amount, other nodes are
   * warned of a pause.
   */
  public void announce(long bytes) {
    if (bytes >= LONG_WORK) {
      announced = true;
      beforeLongWork.accept(bytes);
    }
  }

  /**
   * Reports the end of the long work that {@link #announce} has warned of. The heap that the work
   * needed is free again. Returns false if no work was announced.
   */
  public boolean announceEnd() {
    if (!announced) {
      return false;
    }
    announced = false;
    beforeLongWork.accept(0);
    return true;
  }

  Uploads uploads() {
    return uploads;
  }

  /** Whether a command of this kind is only a reference to an uploaded command. */
  public boolean isReference(CommandSpec spec) {
    return spec.id() == run.id();
  }

  /**
   * The epoch of the cluster map that the router used when it sent the uploaded command to this
   * group.
   */
  public static long epoch(Args reference) {
    return ByteBuffer.wrap(reference.array()).getLong(reference.offset(1));
  }

  /**
   * Checks a new upload. Returns an error text if its command would need too much heap to be
   * executed, and otherwise null.
   */
  @Nullable String refusal(UploadHeader header, int id) {
    CommandSpec spec = table.byId(id);
    boolean isSet = valueArgument(spec) >= 0 && header.arguments() <= SET_ARGUMENTS_MAX;
    return isSet ? null : heapRefusal(spec, header.length(), header.arguments());
  }

  private @Nullable String heapRefusal(@Nullable CommandSpec spec, long length, int arguments) {
    int cost =
        spec != null && spec.id() == compound.part().id() ? PART_ARGUMENT_COST : ARGUMENT_COST;
    long needed = length + (long) cost * arguments;
    return needed <= uploads.limits().heapMax()
        ? null
        : "OOM the command needs "
            + needed
            + " bytes of a node's heap, and may take two fifths of it ("
            + uploads.limits().heapMax()
            + " bytes); raise the nodes' -Xmx in PONTOON_JAVA_OPTS; not executed";
  }

  /**
   * The index of the argument that a command stores as a string without reading it; -1 if it has no
   * such argument.
   */
  private static int valueArgument(@Nullable CommandSpec spec) {
    return switch (spec == null ? "" : spec.name()) {
      case "set", "setnx", "getset" -> 1;
      case "setex", "psetex" -> 2;
      default -> -1;
    };
  }

  /**
   * Replaces the reference in {@code x.args} by the arguments of the uploaded command that it
   * refers to, until {@link #end}. Returns that command's specification, or null after writing an
   * error reply.
   *
   * @param flags the flags of the reference
   */
  public @Nullable CommandSpec begin(Execution x, int flags) {
    Upload found = uploads.complete(Uploads.id(x.args));
    if (found == null) {
      return run;
    }
    end(x);
    reference = copy(run, flags, x.args);
    upload = found;
    announce(found.bytes.length());
    try {
      String refusal = read(found, x.args);
      if (refusal == null) {
        return compound.command(array, 0);
      }
      x.reply.error(refusal);
    } catch (IllegalArgumentException damaged) {
      x.reply.error("ERR a large command has arrived damaged; not executed");
    }
    return null;
  }

  /**
   * Reads and validates the uploaded command, as a leader validates ordinary commands before they
   * enter the log.
   */
  private @Nullable String read(Upload from, Args into) {
    int length = from.bytes.length();
    byte[] head = new byte[Math.min(length, 3 + VARINT_MAX)];
    from.bytes.read(0, head, 0, head.length);
    CommandSpec spec = compound.command(head, 0);
    if (spec == null || spec.route() == CommandSpec.Route.ROUTER || spec.id() == run.id()) {
      throw new IllegalArgumentException("not a command for nodes");
    }
    int count = length(from, 3);
    value = count <= SET_ARGUMENTS_MAX && valueArgument(spec) < count ? valueArgument(spec) : -1;
    int cut = value < 0 ? length : findValue(from, count);
    int behind = value < 0 ? length : valueAt + valueLength;
    String refusal = heapRefusal(spec, cut + length - behind, count);
    if (refusal != null) {
      return refusal;
    }
    if (value >= 0 && valueLength > uploads.limits().stringMax()) {
      return Errors.STRING_TOO_LONG;
    }
    int gap = value < 0 ? 0 : 1; // the length of an empty argument
    array = new byte[cut + gap + length - behind];
    from.bytes.read(0, array, 0, cut);
    from.bytes.read(behind, array, cut + gap, length - behind);
    if (CommandCodec.readArgs(array, 0, array.length, into) != array.length) {
      throw new IllegalArgumentException("bytes after the command");
    }
    if (spec.isInternal()) {
      compound.check(spec, into, new Args());
    }
    refusal = heapRefusal(spec, array.length + ELEMENT_COPIES * longestElement(spec, into), count);
    return refusal != null ? refusal : keyRefusal(spec, into);
  }

  /**
   * The length in bytes of the longest piece of the command that is copied on the heap during
   * execution. For a collection, that piece is the longest element. An element is copied when it is
   * stored, and when its page is split. For a stream entry or a script, all arguments together form
   * one piece.
   */
  private long longestElement(CommandSpec spec, Args args) {
    long longest = 0;
    if (compound.is(spec)) {
      for (int i = compound.firstCommand(args); i < args.count(); i++) {
        if (args.length(i) > longest && args.length(i) >= LONG_WORK) {
          Args held = CompoundCommand.held(args, i);
          longest = Math.max(longest, longestElement(compound.command(args, i), held));
        }
      }
    } else if (!spec.group().equals("string")) {
      boolean packsAll = spec.group().equals("stream") || ScriptRequest.is(spec);
      for (int i = 0; i < args.count(); i++) {
        longest = packsAll ? longest + args.length(i) : Math.max(longest, args.length(i));
      }
    }
    return longest;
  }

  private static @Nullable String keyRefusal(CommandSpec spec, Args into) {
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, into); keys.next(); ) {
      if (into.length(keys.index()) > KEY_MAX) {
        return "ERR a key is longer than 15 MiB, the longest that can be stored; not executed";
      }
    }
    return null;
  }

  /**
   * Locates the {@link #value} argument in the upload, and returns the offset of its length prefix.
   */
  private int findValue(Upload in, int count) {
    int at = 3 + Varint.size(count);
    for (int i = 0; i < value; i++) {
      int length = length(in, at);
      at += Varint.size(length) + length;
    }
    valueLength = length(in, at);
    valueAt = at + Varint.size(valueLength);
    return at;
  }

  /**
   * Reads the length prefix at offset {@code at} of the upload. The length must not exceed the
   * remaining bytes.
   */
  private static int length(Upload in, int at) {
    int left = in.bytes.length() - at;
    byte[] encoded = new byte[VARINT_MAX];
    in.bytes.read(at, encoded, 0, Math.min(left, VARINT_MAX));
    return Varint.readLength(encoded, 0, left);
  }

  boolean holds(Args args) {
    return upload != null && isLoaded(args);
  }

  @SuppressWarnings("ReferenceEquality") // compares the arrays' identity, not their content
  private boolean isLoaded(Args args) {
    return args.array() == array;
  }

  /** Whether argument {@code i} is empty only because its bytes were left in the upload. */
  boolean isValue(Args args, int i) {
    return i == value && isLoaded(args);
  }

  /** Sets the key in argument {@code key} to the value that was left in the upload. */
  void store(Keyspace keyspace, Args args, int key, long expireAt) {
    if (upload != null) {
      keyspace.putString(args.bytes(key), upload.bytes, valueAt, valueLength, expireAt);
    }
  }

  /**
   * Encodes the current command for later execution; see {@link #decode}. An uploaded command is
   * not copied. Its upload is kept, and the result is only a reference to the upload.
   *
   * @param waiting the id under which the command will wait for locks; 0 if the command is a
   *     prepared transaction part
   */
  public byte[] encode(CommandSpec spec, int flags, Args args, long waiting) {
    if (upload == null || !isLoaded(args)) {
      return copy(spec, flags, args);
    }
    if (waiting == 0 && (flags & TRIED_WITH_MODULES) != 0) {
      Args words = new Args();
      CommandCodec.readArgs(reference, 0, reference.length, words);
      int marks = flags & (TRIED_WITH_MODULES | TRIED_AS_REDIS_8 | TRIED_AT_VERSION_10);
      reference = copy(run, CommandCodec.flags(reference, 0) | marks, words);
    }
    upload.reference = reference;
    upload.waiting = waiting;
    return reference;
  }

  private static byte[] copy(CommandSpec spec, int flags, Args args) {
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), flags, args));
  }

  /**
   * Fills {@code x.args} with what {@link #encode} has returned; returns the command's
   * specification.
   */
  public CommandSpec decode(Execution x, byte[] encoded) {
    announce(encoded.length);
    CommandCodec.readArgs(encoded, 0, encoded.length, x.args);
    CommandSpec spec = compound.command(encoded, 0);
    CommandSpec loaded = spec.id() == run.id() ? begin(x, CommandCodec.flags(encoded, 0)) : spec;
    if (loaded == null || loaded.id() == run.id()) {
      throw new IllegalStateException("an upload that was kept cannot be executed");
    }
    return loaded;
  }

  /** Ends the command: clears its arguments, and frees its upload unless that is kept for later. */
  public void end(Execution x) {
    if (upload == null) {
      return;
    }
    uploads.drop(upload.id);
    upload = null;
    x.forgetArguments(array);
    array = NOTHING;
    value = -1;
  }
}
