package io.pontoon.router.auth;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.PrefixRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The keys of a user with the rule {@code keyspace=NAME}. They are stored with the prefix {@code
 * keyspace:NAME:}, which the router puts before the keys of commands and takes off those in
 * replies. It has no brace, so hash tags work as ever. Immutable.
 */
public final class PrivateKeyspace {
  private final byte[] prefix;

  private PrivateKeyspace(String name) {
    prefix = (PrefixRules.PRIVATE_KEYSPACE + name + ":").getBytes(StandardCharsets.US_ASCII);
  }

  /** Null for a user who sees the common keyspace. */
  public static PrivateKeyspace of(Permissions permissions) {
    return permissions.keyspace().isEmpty() ? null : new PrivateKeyspace(permissions.keyspace());
  }

  /** The arguments with the keys as they are stored. A script gets its own as they were sent. */
  public Args stored(CommandSpec spec, Args args) {
    boolean isScan = spec.across() == Across.SCAN;
    boolean isKeys = spec.has(Trait.LISTS_KEYS);
    if (!isScan && !isKeys && !hasKeys(spec)) {
      return args;
    }
    List<byte[]> words = new ArrayList<>(args.count() + 2);
    for (int i = 0; i < args.count(); i++) {
      words.add(args.bytes(i));
    }
    if (isKeys) {
      words.set(0, prefixed(words.getFirst()));
    } else if (isScan) {
      for (int i = 1; i + 1 < args.count(); i += 2) {
        if (args.is(i, "MATCH")) {
          words.set(i + 1, prefixed(words.get(i + 1)));
        }
      }
      // The last MATCH counts.
      words.addAll(1, List.of("MATCH".getBytes(StandardCharsets.US_ASCII), prefixed((byte) '*')));
    } else {
      KeyCursor keys = new KeyCursor();
      for (keys.reset(spec, args); keys.next(); ) {
        words.set(keys.index(), prefixed(args.bytes(keys.index())));
      }
    }
    return Args.of(words);
  }

  private static boolean hasKeys(CommandSpec spec) {
    return spec.hasKeys() && !spec.hasShardChannels() && !spec.group().equals("scripting");
  }

  /** The stored name of a key. */
  public byte[] prefixed(byte... key) {
    byte[] stored = Arrays.copyOf(prefix, prefix.length + key.length);
    System.arraycopy(key, 0, stored, prefix.length, key.length);
    return stored;
  }

  /** Whether the command's reply names keys. */
  public static boolean namesKeys(CommandSpec spec) {
    return switch (spec.across()) {
      case SCAN, STREAMS, POP -> true;
      default -> spec.has(Trait.LISTS_KEYS);
    };
  }

  /** The reply to a command with its keys as the user knows them. */
  public byte[] shown(CommandSpec spec, byte[] reply) {
    List<Integer> keys = new ArrayList<>();
    findKeys(spec, reply, 0, keys);
    return withoutPrefix(reply, keys);
  }

  /** The same for the reply to an EXEC of these commands. */
  public byte[] shown(List<CommandSpec> queued, byte[] reply) {
    List<Integer> keys = new ArrayList<>();
    List<Integer> results = elements(reply, 0);
    for (int i = 0; i < Math.min(queued.size(), results.size()); i++) {
      findKeys(queued.get(i), reply, results.get(i), keys);
    }
    return withoutPrefix(reply, keys);
  }

  /** Adds where the keys stand in the reply that begins at {@code at}. */
  private static void findKeys(CommandSpec spec, byte[] reply, int at, List<Integer> keys) {
    List<Integer> parts = namesKeys(spec) ? elements(reply, at) : List.of();
    if (parts.isEmpty()) {
      return;
    }
    switch (spec.across()) {
      case POP -> keys.add(parts.getFirst());
      case SCAN -> keys.addAll(elements(reply, parts.getLast()));
      case STREAMS -> {
        boolean isMap = reply[at] == '%';
        for (int i = 0; i < parts.size(); i += isMap ? 2 : 1) {
          keys.add(isMap ? parts.get(i) : ReplyScan.afterLine(reply, parts.get(i)));
        }
      }
      default -> keys.addAll(parts);
    }
  }

  /** Where the elements of an array or map begin; none for another reply. */
  private static List<Integer> elements(byte[] reply, int at) {
    return reply[at] == '*' || reply[at] == '%'
        ? Arrays.stream(ReplyScan.elements(reply, at)).boxed().toList()
        : List.of();
  }

  private byte[] withoutPrefix(byte[] reply, List<Integer> keys) {
    RespWriter to = new RespWriter(reply.length);
    int copied = 0;
    for (int key : keys) {
      int text = ReplyScan.afterLine(reply, key);
      int length = reply[key] == '$' ? (int) ReplyScan.number(reply, key) - prefix.length : -1;
      if (length >= 0
          && Arrays.equals(reply, text, text + prefix.length, prefix, 0, prefix.length)) {
        to.raw(reply, copied, key - copied);
        to.bulk(reply, text + prefix.length, length);
        copied = ReplyScan.after(reply, key);
      }
    }
    to.raw(reply, copied, reply.length - copied);
    return to.toBytes();
  }
}
