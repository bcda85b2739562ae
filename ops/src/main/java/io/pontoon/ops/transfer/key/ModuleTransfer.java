package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ImportedPayload;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * How imports and restores send and compare the values of one module type. This class suits a type
 * whose values fit one RESTORE and have the same dump format in Redis and Pontoon; other types
 * extend it.
 */
@NullMarked
public class ModuleTransfer {
  /** Reads one key of a server. */
  public interface KeyCalls {
    /** Calls a command with the key as its first argument. An error reply throws. */
    Reply ask(String command, Object... rest);
  }

  private final ModuleType type;

  ModuleTransfer(ModuleType type) {
    this.type = type;
  }

  public static ModuleTransfer of(ModuleType type) {
    return switch (type) {
      case TIME_SERIES -> new SeriesTransfer();
      case VECTOR_SET -> new VectorSetPieces();
      case JSON -> new DocumentSummary();
      case CUCKOO -> new CuckooTransfer();
      case COUNT_MIN -> new ModuleTransfer(type);
      case TOP_K -> new TopKTransfer();
      case T_DIGEST -> new TDigestTransfer();
      case BLOOM -> new BloomPieces.Transfer();
      case SUGGESTIONS -> new SuggestionPieces();
    };
  }

  /**
   * Reads a dumped value, and may send its first pieces meanwhile. The returned action sends the
   * rest; it runs only if the whole value could be read.
   */
  Runnable send(ModuleInput fields, byte[] key, ValuePieces.Sink sink) {
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput value = new ModuleOutput(writer, type, fields.encoding());
    value.copy(fields);
    value.end();
    return () -> sink.whole(ValuePieces.finish(writer));
  }

  /**
   * Adds a dumped value's content to a digest, except the parts that differ from server to server.
   */
  void summarize(ModuleInput fields, Digest content) {
    while (fields.next() != ModuleInput.Field.END) {
      if (fields.next() == ModuleInput.Field.STRING) {
        content.add(content.count(), fields.readString());
      } else {
        content.add(content.count(), fields.readBits());
      }
    }
  }

  /**
   * Adds to a digest the part of a value's state that a replay of the source's writes does not
   * reproduce. It continues reading {@code fields} where {@link #summarize} stopped. If a key
   * differs only in this state, a live import copies the key again.
   */
  void summarizeUnreplicated(ModuleInput fields, Digest state) {}

  /**
   * Reads a value that is too large for DUMP with other commands, and adds to the digest what
   * {@link #summarize} would.
   */
  void summarizeLarge(KeyCalls key, Digest content) {
    throw new TransferException(
        "cannot compare a value of type "
            + type.typeName()
            + " that DUMP refuses; give the nodes more heap, or use --skip-compare");
  }

  /**
   * Like {@link #summarize}, and returns the keys that the dump links to. Only dumps from a
   * snapshot have links.
   */
  List<byte[]> summarizeLinked(ModuleInput fields, Digest content) {
    summarize(fields, content);
    return List.of();
  }

  /** Reads the links of keys of this type, in their order. Empty if the type has no links. */
  List<KeyLinks> readLinks(List<byte[]> keys, KeyLinks.Reads server) {
    return List.of();
  }

  /**
   * Reads the links of the keys whose type can have links. The result is indexed by the key's
   * position in {@code keys}.
   */
  public static Map<Integer, KeyLinks> readLinks(
      List<byte[]> keys, List<String> types, KeyLinks.Reads server) {
    Map<Integer, KeyLinks> byIndex = new HashMap<>();
    for (ModuleType type : ModuleType.values()) {
      int[] indexes =
          IntStream.range(0, keys.size())
              .filter(i -> types.get(i).equals(type.typeName()))
              .toArray();
      List<KeyLinks> links =
          of(type).readLinks(IntStream.of(indexes).mapToObj(keys::get).toList(), server);
      for (int i = 0; i < links.size(); i++) {
        byIndex.put(indexes[i], links.get(i));
      }
    }
    return byIndex;
  }

  /** Like {@link #summarize}, for a DUMP payload that {@link #summarizeLarge} has assembled. */
  final void summarizePayload(byte[] payload, Digest content) {
    new ImportedPayload(payload)
        .read(
            new IgnoredValue() {
              @Override
              public void module(ModuleType module, ModuleInput fields) {
                summarize(fields, content);
              }
            });
  }
}
