package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeyLinks;
import io.pontoon.ops.transfer.key.ModuleTransfer;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.ValueSummary;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies keys from a running source with ordinary reads, together with their links. */
@NullMarked
final class KeyCopy {
  /** Receives the keys that were written without all their state. */
  interface Partial {
    /**
     * Receives one key that was written incompletely.
     *
     * @param what describes the missing state; the report prints this text after a number of keys
     * @param isRefused whether the source has refused to show that state. A comparison then cannot
     *     detect that the state is missing
     */
    void accept(Key key, String what, boolean isRefused);
  }

  private final KeyReader source;
  private final BiConsumer<Key, String> unsupported;
  private final Partial partial;

  /** {@code unsupported} receives the keys that Pontoon cannot hold, and why. */
  KeyCopy(KeyReader source, BiConsumer<Key, String> unsupported, Partial partial) {
    this.source = source;
    this.unsupported = unsupported;
    this.partial = partial;
  }

  /**
   * Reads the links of the keys whose type can have links. The result is indexed by the key's
   * position in {@code names}.
   */
  static Map<Integer, KeyLinks> links(
      KeyReader server, int database, List<byte[]> names, List<String> types) {
    return ModuleTransfer.readLinks(
        names, types, (keys, command, rest) -> server.each(database, keys, command, rest));
  }

  /**
   * Copies the keys' current values from the source, and deletes the keys that the source does not
   * have.
   */
  void copy(KeyWriter to, int database, List<byte[]> names) {
    Map<Integer, KeyLinks> links = links(source, database, names, source.types(database, names));
    source.dump(
        database,
        names,
        (i, dump, expireAt) -> {
          Key key = new Key(database, names.get(i));
          if (dump.isError()) {
            to.report().notTaken("keys, since the source answers DUMP with: " + dump.utf8(), key);
          } else if (dump.isNil()) {
            to.delete(key);
          } else {
            write(to, key, withLinks(key, dump, links.get(i)), expireAt);
          }
        });
  }

  private Reply withLinks(Key key, Reply dump, @Nullable KeyLinks links) {
    return links == null
        ? dump
        : Reply.of(
            '$', links.addTo(dump.bytes(), what -> partial.accept(key, what, !links.isKnown())));
  }

  private void write(KeyWriter to, Key key, Reply dump, long expireAt) {
    KeyWriter.Write write = to.begin(key, expireAt);
    String skipped = ValueSummary.read(dump, write.value());
    write.end();
    if (skipped != null) {
      unsupported.accept(key, Snapshots.keysHolding(skipped));
      to.delete(key);
    }
  }
}
