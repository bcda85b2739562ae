package io.pontoon.node.command;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.script.Script;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.DigestChain;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The sources of scripts that a group keeps by SHA1, so that a long one need not stand in the log
 * with every call. At the bounds the oldest go. Those of SCRIPT LOAD have a bound of their own, so
 * that a flood of EVALs does not push them out.
 *
 * <p>Part of a group's replicated state. Not thread-safe: owned by the lane of its group.
 */
public final class ScriptSources {
  private final Tier evaluated = new Tier(2 << 20);
  private final Tier loaded = new Tier(17 << 20);

  /** Sources in the order in which they came. */
  private static final class Tier {
    private static final int OVERHEAD = 160;

    private final LinkedHashMap<String, byte[]> sources = new LinkedHashMap<>();
    private final int bytesMax;
    private int bytes;

    /** Caches {@link #digest}; null after a change. */
    private Digest digest;

    Tier(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    void add(byte[] source) {
      if (OVERHEAD + source.length <= bytesMax
          && sources.putIfAbsent(Script.sha1(source), source) == null) {
        bytes += OVERHEAD + source.length;
        digest = null;
      }
      trimTo(bytesMax);
    }

    void trimTo(long most) {
      while (bytes > most) {
        bytes -= OVERHEAD + sources.pollFirstEntry().getValue().length;
        digest = null;
      }
    }

    void clear() {
      sources.clear();
      bytes = 0;
      digest = null;
    }

    Digest digest() {
      if (digest == null) {
        DigestChain chain = new DigestChain().add(sources.size());
        CRC32C checksum = new CRC32C();
        for (byte[] source : sources.values()) {
          checksum.update(source);
          chain.add(source.length).add(checksum.getValue());
        }
        digest = chain.digest();
      }
      return digest;
    }
  }

  /** Null when it is not kept. */
  public byte[] get(String sha1) {
    byte[] source = evaluated.sources.get(sha1);
    return source != null ? source : loaded.sources.get(sha1);
  }

  public void add(byte[] source, boolean isLoaded) {
    (isLoaded ? loaded : evaluated).add(source);
  }

  /**
   * Replaces the array that {@link #get} returns by an equal one. Arrays that are identical are
   * compared at once.
   */
  public void share(String sha1, byte[] equal) {
    (evaluated.sources.containsKey(sha1) ? evaluated : loaded).sources.replace(sha1, equal);
  }

  /** Drops the oldest sources of EVAL above this size; routers send them again when needed. */
  public void trimTo(long bytesMax) {
    evaluated.trimTo(bytesMax);
  }

  public void clear() {
    evaluated.clear();
    loaded.clear();
  }

  /** Bytes on the heap, about; 0 when nothing is kept. */
  public int bytes() {
    return evaluated.bytes + loaded.bytes;
  }

  /** Encodes everything for snapshots and digests; no bytes when there is nothing. */
  public byte[] write() {
    ByteWriter to = new ByteWriter(bytes());
    for (Tier tier : List.of(evaluated, loaded)) {
      to.putVarint(tier.sources.size());
      tier.sources.values().forEach(source -> to.putSized(source, 0, source.length));
    }
    return bytes() == 0 ? new byte[0] : to.toBytes();
  }

  /** Adds the sources in their order, without copying them as {@link #write} does. */
  public void digest(DigestChain chain) {
    chain.add(evaluated.digest()).add(loaded.digest());
  }

  /** Replaces everything by what {@link #write} encoded. */
  public void read(byte[] encoded) {
    clear();
    ByteReader from = new ByteReader(encoded, 0, encoded.length);
    for (Tier tier : List.of(evaluated, loaded)) {
      for (int left = from.hasMore() ? from.nextLength() : 0; left > 0; left--) {
        int length = from.nextLength();
        int at = from.skip(length);
        tier.add(Arrays.copyOfRange(encoded, at, at + length));
      }
    }
  }
}
