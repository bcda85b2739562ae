package io.pontoon.node.command.json;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.json.DocumentCheck;
import io.pontoon.node.store.json.JsonDocument;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.CborDecoder;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonParser;
import io.pontoon.node.store.json.text.Slice;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The data type of JSON documents. A dump is a string: JSON text in encoding 3, and CBOR in
 * encoding 4.
 */
@NullMarked
public final class JsonType implements ModuleDataType {
  /** The dump encoding that holds JSON text. Every Redis version with JSON support can read it. */
  private static final int TEXT_ENCODING = 3;

  @Override
  public ModuleType module() {
    return ModuleType.JSON;
  }

  @Override
  public void bind(Binder binder) {
    JsonReads.bind(binder);
    JsonWrites.bind(binder);
    ScalarCommands.bind(binder);
    ArrayCommands.bind(binder);
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    JsonNode root = JsonDocument.open(to.keyspace(), entry, JsonBudget.unlimited(), 0).root();
    int length = Math.toIntExact(root.textLength());
    ModuleOutput value = new ModuleOutput(to.writer(), ModuleType.JSON, TEXT_ENCODING);
    if (!to.fits(length)) {
      return false;
    }
    value.beginString(length);
    root.write((text, from, end) -> {
      to.drain().run();
      value.append(text, from, end - from);
    });
    value.end();
    return true;
  }

  @Override
  public Runnable restore(Execution x, ModuleInput in) {
    byte[] dumped = in.readString();
    x.announce(dumped.length); // The payload may be compressed.
    x.spend(dumped.length);
    long[] steps = {0};
    LongConsumer charge =
        more -> {
          steps[0] += more;
          if (steps[0] > x.limits.elementsMax()) {
            throw new JsonException("too many duplicate names");
          }
        };
    JsonBudget budget = new JsonBudget(charge, JsonCall.heapLeft(x));
    try {
      budget.hold(dumped.length);
      Slice text = parse(dumped, in.encoding(), x.limits.unpackedMax(), x.seed, budget);
      JsonDocument document =
          JsonDocument.create(text, new JsonBudget(_ -> {}, budget.heapLeft()), x.seed);
      return () -> document.commit(x.keyspace, JsonCall.argument(x, 0), Keyspace.ABSENT);
    } catch (JsonException refused) {
      throw refused.isTooLarge() ? new TooLargeException(refused.reply()) : damaged(refused);
    }
  }

  /**
   * The canonical text of a dumped document.
   *
   * @throws RdbException if it is damaged or longer than {@code lengthMax}
   */
  public static Slice read(
      byte[] dumped, int encoding, int lengthMax, long seed, JsonBudget budget) {
    try {
      return parse(dumped, encoding, lengthMax, seed, budget);
    } catch (JsonException invalid) {
      throw damaged(invalid);
    }
  }

  private static Slice parse(
      byte[] dumped, int encoding, int lengthMax, long seed, JsonBudget budget) {
    Slice text = Slice.of(dumped);
    if (encoding != TEXT_ENCODING) {
      // The text is on the heap up to three times: while its buffer grows, and later as pages.
      text = CborDecoder.toText(dumped, (int) Math.min(lengthMax, budget.heapLeft() / 3));
      budget.hold(text.bytes().length);
    }
    return JsonParser.parse(text, lengthMax, seed, budget).text();
  }

  private static RdbException damaged(JsonException cause) {
    return new RdbException("a JSON document cannot be read: " + cause.reply());
  }

  @Override
  public void check(StoredValue value) {
    DocumentCheck.run(value);
  }
}
