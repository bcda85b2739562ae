package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.Args;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.key.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Sends each named field of a hash as it is after the call. The call itself could have another
 * result, because a replica treats overdue fields as alive, and has its own {@code long double}.
 */
@NullMarked
final class FieldRule {
  private FieldRule() {}

  static boolean send(RecordedCall call) {
    Hashes hashes = call.x.keyspace.hashes();
    List<byte[]> set = Words.of("HSET", call.key());
    List<byte[]> deleted = Words.of("HDEL", call.key());
    Map<Long, List<byte[]>> byDeadline = new TreeMap<>();
    for (byte[] field : fields(call).mapToObj(call.x.args::bytes).toList()) {
      if (!hashes.find(call.entry(), field, 0, field.length)) {
        deleted.add(field);
        continue;
      }
      byte[] value = new byte[hashes.valueLength()];
      hashes.readValue(value, 0);
      set.add(field);
      set.add(value);
      if (hashes.expireAt() != Keyspace.NO_EXPIRY
          && call.features.profile().server().hasFieldExpiry()) {
        long deadline = Math.min(call.unix(hashes.expireAt()), ValuePieces.FIELD_DEADLINE_MAX);
        byDeadline.computeIfAbsent(deadline, _ -> new ArrayList<>()).add(field);
      }
    }
    // Deletions come last, so that the hash is never empty, which would lose its deadline.
    if (set.size() > 2) {
      call.sendWords(set);
    }
    byDeadline.forEach((deadline, fields) -> {
      fields.addAll(0, Words.of("HPEXPIREAT", call.key(), deadline, "FIELDS", fields.size()));
      call.sendWords(fields);
    });
    if (deleted.size() > 2) {
      call.sendWords(deleted);
    }
    return true;
  }

  /** The indexes of the arguments that name fields. */
  private static IntStream fields(RecordedCall call) {
    Args args = call.x.args;
    return switch (call.name()) {
      case "hset", "hmset" -> IntStream.range(0, args.count() / 2).map(i -> 1 + 2 * i);
      case "hdel" -> IntStream.range(1, args.count());
      case "hsetnx", "hincrby", "hincrbyfloat" -> IntStream.of(1);
      default -> {
        int count = call.find("FIELDS", 1) + 1;
        int width = call.name().equals("hsetex") ? 2 : 1;
        yield IntStream.range(0, Integer.parseInt(args.text(count)))
            .map(i -> count + 1 + width * i);
      }
    };
  }
}
