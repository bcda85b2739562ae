package io.pontoon.node.command.sketch;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.rdb.CuckooHeader;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.string.MurmurHash;
import io.pontoon.node.command.type.DumpOutput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A cuckoo filter (Fan et al., 2014) with fingerprints of one byte, where 0 is a free slot. The
 * body holds the layers consecutively. An item has two buckets in each layer, and each can be
 * computed from the other and the fingerprint.
 */
@NullMarked
final class CuckooFilter {
  // The indexes of three stored fields, which are in the same order as in CuckooHeader. The other
  // fields never change.
  private static final int ITEMS = 0;
  private static final int DELETES = 2;
  private static final int LAYERS = 3;

  private static final int FREE = 0;
  private static final int NOWHERE = -1;

  private final SketchValue value;

  /** The header at the start of the command. Only its constant fields are used. */
  private final CuckooHeader shape;

  private final int bucketSize;
  private long steps;

  CuckooFilter(SketchValue value) {
    this.value = value;
    shape = header(value);
    bucketSize = (int) shape.bucketSize();
  }

  static CuckooHeader header(SketchValue of) {
    return new CuckooHeader(
        of.field(0), of.field(1), of.field(2), of.field(3), of.field(4), of.field(5), of.field(6));
  }

  /** Checks the structure of a stored filter, and returns the length of its body in bytes. */
  static long check(SketchCheck of) {
    CuckooHeader header =
        new CuckooHeader(
            of.field(0),
            of.field(1),
            of.field(2),
            of.field(3),
            of.field(4),
            of.field(5),
            of.field(6));
    require(header.isValid(), "its head is malformed");
    return header.bytes();
  }

  static void checkSize(Execution x, CuckooHeader header) {
    Checks.size(
        (double) header.bytes(), x.limits.stringMax(), "ERR Insufficient memory to create filter");
  }

  static SketchValue create(Execution x, CuckooHeader h) {
    checkSize(x, h);
    return SketchValue.create(
        x,
        SketchKind.CUCKOO,
        h.bytes(),
        h.items(),
        h.buckets(),
        h.deletes(),
        h.layers(),
        h.bucketSize(),
        h.kicksMax(),
        h.expansion());
  }

  static Runnable restore(Execution x, ModuleInput in) {
    List<byte[]> layers = new ArrayList<>();
    CuckooHeader header = CuckooHeader.read(in, layers);
    checkSize(x, header);
    return () -> {
      SketchValue value = create(x, header);
      for (int i = 0; i < layers.size(); i++) {
        value.write((int) header.start(i), layers.get(i), 0, layers.get(i).length);
      }
    };
  }

  boolean dump(ModuleOutput out, DumpOutput to) {
    return to.fits((int) shape.bytes())
        && shape.write(
            out, layer -> value.dump((int) shape.start(layer), (int) shape.bytes(layer), out, to));
  }

  static long hash(Args args, int item) {
    return MurmurHash.of(args.array(), args.offset(item), args.length(item), 0);
  }

  /** The worst-case cost in steps of looking up one item. */
  static double stepsOfLookUp(CuckooHeader header) {
    return (double) (2 * header.layers() * (SketchValue.STEPS_OF_PROBE + header.bucketSize()));
  }

  /** The steps of work that the current command has spent on this filter. */
  long steps() {
    return steps;
  }

  private void spend(int more) {
    steps += more;
    value.effort().report(more);
  }

  private int layers() {
    return (int) value.field(LAYERS);
  }

  private void setLayers(int count) {
    value.setField(LAYERS, count);
    value.resize(shape.start(count));
  }

  private static int fingerprint(long hash) {
    return (int) Long.remainderUnsigned(hash, 255) + 1;
  }

  private static long otherHash(long hash, int fingerprint) {
    return hash ^ (fingerprint * 0x5bd1e995L);
  }

  private int bucket(int layer, long hash) {
    long buckets = shape.buckets() << (layer * Long.numberOfTrailingZeros(shape.expansion()));
    spend(SketchValue.STEPS_OF_PROBE + bucketSize);
    return (int) (shape.start(layer) + (hash & (buckets - 1)) * bucketSize);
  }

  private int slotIn(int bucket, int content) {
    for (int at = bucket; at < bucket + bucketSize; at++) {
      if (value.getByte(at) == content) {
        return at;
      }
    }
    return NOWHERE;
  }

  /**
   * Finds the first slot that holds {@code content} in an item's two buckets of one layer; {@link
   * #NOWHERE} if there is none.
   */
  private int slot(int layer, long hash, int fingerprint, int content) {
    int slot = slotIn(bucket(layer, hash), content);
    return slot != NOWHERE ? slot : slotIn(bucket(layer, otherHash(hash, fingerprint)), content);
  }

  private int newestSlot(long hash, int content) {
    int slot = NOWHERE;
    for (int layer = layers() - 1; layer >= 0 && slot == NOWHERE; layer--) {
      slot = slot(layer, hash, fingerprint(hash), content);
    }
    return slot;
  }

  boolean contains(long hash) {
    return newestSlot(hash, fingerprint(hash)) != NOWHERE;
  }

  /**
   * Counts an item's fingerprints. As in Redis, an item whose two buckets coincide counts twice.
   */
  long count(long hash) {
    int fingerprint = fingerprint(hash);
    long count = 0;
    for (int i = 0; i < 2 * layers(); i++) {
      int bucket = bucket(i / 2, i % 2 == 0 ? hash : otherHash(hash, fingerprint));
      for (int at = bucket; at < bucket + bucketSize; at++) {
        count += value.getByte(at) == fingerprint ? 1 : 0;
      }
    }
    return count;
  }

  /**
   * Adds an item, and a layer if needed, up to {@code bytesMax}. Returns false if there is no room.
   */
  boolean add(long hash, int bytesMax) {
    if (!put(newestSlot(hash, FREE), fingerprint(hash)) && !displace(hash)) {
      if (shape.expansion() == 0
          || layers() == CuckooHeader.LAYERS_MAX
          || shape.start(layers() + 1L) > bytesMax) {
        return false;
      }
      setLayers(layers() + 1);
      value.putByte(bucket(layers() - 1, hash), fingerprint(hash));
    }
    value.addToField(ITEMS, 1);
    return true;
  }

  /**
   * Puts an item into the last layer by pushing a chain of fingerprints to their other buckets. A
   * chain that finds no free slot is undone.
   */
  private boolean displace(long itemHash) {
    int layer = layers() - 1;
    long hash = itemHash;
    int homeless = fingerprint(hash);
    int kicks = 0;
    while (kicks < shape.kicksMax()) {
      homeless = exchange(bucket(layer, hash) + kicks++ % bucketSize, homeless);
      hash = otherHash(hash, homeless);
      if (put(slotIn(bucket(layer, hash), FREE), homeless)) {
        return true;
      }
    }
    while (kicks > 0) {
      hash = otherHash(hash, homeless);
      homeless = exchange(bucket(layer, hash) + --kicks % bucketSize, homeless);
    }
    return false;
  }

  private int exchange(int slot, int content) {
    int old = value.getByte(slot);
    value.putByte(slot, content);
    return old;
  }

  private boolean put(int slot, int content) {
    if (slot != NOWHERE) {
      value.putByte(slot, content);
    }
    return slot != NOWHERE;
  }

  /**
   * Removes one copy of an item, and compacts the filter when a tenth of the items have been
   * deleted.
   */
  boolean remove(long hash, long stepsMax) {
    if (!put(newestSlot(hash, fingerprint(hash)), FREE)) {
      return false;
    }
    value.addToField(ITEMS, -1);
    value.addToField(DELETES, 1);
    if (layers() > 1 && (double) value.field(DELETES) > (double) value.field(ITEMS) * 0.1) {
      compact(false, stepsMax);
    }
    return true;
  }

  /**
   * Moves fingerprints to older layers, and drops the last layers if that empties them. The filter
   * is consistent after every move, so this may stop at {@code stepsMax}.
   *
   * @param isThorough whether to continue with older layers after one that could not be emptied
   */
  void compact(boolean isThorough, long stepsMax) {
    value.expect(layers() > 1 ? shape.bytes(layers() - 1) : 0);
    for (int layer = layers() - 1; layer > 0 && (isThorough || layer == layers() - 1); layer--) {
      if (drain(layer, stepsMax) && layer == layers() - 1) {
        setLayers(layer);
      }
    }
    value.setField(DELETES, 0);
  }

  /**
   * Moves a layer's fingerprints to older layers, within {@code stepsMax}. Returns whether the
   * layer has become empty.
   */
  private boolean drain(int layer, long stepsMax) {
    int start = (int) shape.start(layer);
    int end = (int) shape.start(layer + 1L);
    boolean isEmpty = true;
    int at = start;
    for (; at < end && steps < stepsMax; at++) {
      spend(1);
      if (!value.hasPage(at)) {
        spend(SketchValue.STEPS_OF_PROBE);
        at |= SketchValue.PAGE - 1;
      } else if (value.getByte(at) != FREE) {
        isEmpty &= moveBelow(layer, at, (at - start) / bucketSize);
      }
    }
    return isEmpty && at >= end;
  }

  /**
   * Moves a fingerprint to an older layer. The item's hash is unknown, so its bucket number is used
   * instead. That works because an older layer is no larger, and so needs no more bits of the hash
   * than the bucket number has.
   */
  private boolean moveBelow(int layer, int slot, int bucketNumber) {
    int fingerprint = value.getByte(slot);
    for (int older = 0; older < layer; older++) {
      if (put(slot(older, bucketNumber, fingerprint, FREE), fingerprint)) {
        return put(slot, FREE);
      }
    }
    return false;
  }
}
