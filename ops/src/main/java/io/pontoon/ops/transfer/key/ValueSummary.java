package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ImportedPayload;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * What a value holds, in a few numbers: two that are alike have the same ones, in whatever form and
 * order they were dumped.
 */
public final class ValueSummary implements ValueVisitor {
  /** The {@link #kind} of a string that is a HyperLogLog. */
  public static final String HYPERLOGLOG = "hyperloglog";

  private static final String TOO_LONG = "too long";
  private static final String UNSUPPORTED = "unsupported";

  /** The magic of a HyperLogLog; its encoding and three unused bytes follow. */
  private static final byte[] HYLL = {'H', 'Y', 'L', 'L'};

  private static final int HYLL_COUNT_AT = 8;
  private static final int HYLL_HEADER = 16;

  private String type = "none";
  private final Digest content = new Digest();
  private final Digest unreplicated = new Digest();
  private final ElementTimes fieldDeadlines = new ElementTimes();

  /** Null for other types. */
  private StreamSummary stream;

  /** The count that a HyperLogLog's header caches; negative if there is none. */
  private long cachedCount = -1;

  /** The keys that the dump links to. */
  private List<byte[]> linked = List.of();

  /** Null if the type has no links, or they were not read. */
  private KeyLinks links;

  private boolean isPaged;
  private final long cutoff;

  /** Fields that expire before {@code cutoff} (ms since 1970) are left out. */
  public ValueSummary(long cutoff) {
    this.cutoff = cutoff;
  }

  /** For a value that is read with ordinary commands, which show less of a stream. */
  public static ValueSummary ofPages(long cutoff) {
    ValueSummary summary = new ValueSummary(cutoff);
    summary.isPaged = true;
    return summary;
  }

  /** Of what DUMP answers. */
  public static ValueSummary of(Reply dumped, long cutoff) {
    ValueSummary summary = new ValueSummary(cutoff);
    if (dumped.isError()) {
      summary.type = TOO_LONG;
    } else if (!dumped.isNil() && read(dumped, summary) != null) {
      summary.type = UNSUPPORTED;
    }
    return summary;
  }

  /** Reads what DUMP answers. Returns null, or what it holds if Pontoon has no such type. */
  public static String read(Reply dumped, ValueVisitor to) {
    return new ImportedPayload(dumped.bytes()).read(to);
  }

  /** Whether it could not be dumped. */
  public boolean isTooLong() {
    return type.equals(TOO_LONG);
  }

  public boolean isUnsupported() {
    return type.equals(UNSUPPORTED);
  }

  public boolean isAbsent() {
    return type.equals("none");
  }

  /** The reply to TYPE, or {@link #HYPERLOGLOG}. */
  public String kind() {
    return type;
  }

  public List<byte[]> linked() {
    return linked;
  }

  public void setLinks(KeyLinks shown) {
    links = shown;
  }

  public boolean hasUnknownLinks() {
    return links != null && !links.isKnown();
  }

  public boolean hasSameLinks(ValueSummary other) {
    return links == null || other.links == null || links.isAlike(other.links);
  }

  public boolean isAlike(ValueSummary other) {
    return hasSameContent(other)
        && hasSameLinks(other)
        && unreplicated.isSameAs(other.unreplicated)
        && (stream == null || stream.hasSameBookkeeping(other.stream, !isPaged && !other.isPaged));
  }

  /**
   * Whether they are alike apart from what Redis does not replicate, such as a stream's
   * bookkeeping.
   */
  public boolean hasSameContent(ValueSummary other) {
    return type.equals(other.type)
        && content.isSameAs(other.content)
        && fieldDeadlines.isAlike(other.fieldDeadlines)
        && (cachedCount < 0 || other.cachedCount < 0 || cachedCount == other.cachedCount);
  }

  @Override
  public void string(byte[] value) {
    type = "string";
    if (isHyperLogLog(value)) {
      type = HYPERLOGLOG;
      // Reading a HyperLogLog fills its cache, so one side may have a count and the other none.
      cachedCount = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getLong(HYLL_COUNT_AT);
      byte[] registers = value.clone();
      Arrays.fill(registers, HYLL_COUNT_AT, HYLL_HEADER, (byte) 0);
      content.add(registers);
    } else {
      content.add(value);
    }
  }

  private static boolean isHyperLogLog(byte[] value) {
    return value.length > HYLL_HEADER
        && Arrays.equals(value, 0, HYLL.length, HYLL, 0, HYLL.length)
        && (ByteBuffer.wrap(value).getInt(HYLL.length) & ~(1 << 24)) == 0;
  }

  @Override
  public void element(byte[] element) {
    type = "list";
    content.add(content.count(), element);
  }

  @Override
  public void member(byte[] member) {
    type = "set";
    content.add(member);
  }

  @Override
  public void field(byte[] name, byte[] value) {
    type = "hash";
    content.add(name, value);
  }

  @Override
  public void field(byte[] name, byte[] value, long expireAt) {
    if (expireAt >= cutoff) {
      field(name, value);
      fieldDeadlines.add(Math.min(expireAt, ValuePieces.FIELD_DEADLINE_MAX), name);
    }
  }

  @Override
  public void scored(byte[] member, double score) {
    type = "zset";
    content.add(member, Double.doubleToLongBits(score + 0.0));
  }

  @Override
  public void array(long cursor) {
    type = "array";
    content.add(cursor);
  }

  @Override
  public void indexed(long index, byte[] value) {
    content.add(index, value);
  }

  @Override
  public StreamVisitor stream() {
    type = "stream";
    stream = new StreamSummary(content);
    return stream;
  }

  @Override
  public void module(ModuleType module, ModuleInput fields) {
    type = module.typeName();
    ModuleTransfer transfer = ModuleTransfer.of(module);
    linked = transfer.summarizeLinked(fields, content);
    transfer.summarizeUnreplicated(fields, unreplicated);
  }

  /** Summarizes a module's value that is too large for DUMP. */
  public void largeModule(ModuleType module, ModuleTransfer.KeyCalls key) {
    type = module.typeName();
    ModuleTransfer.of(module).summarizeLarge(key, content);
  }
}
