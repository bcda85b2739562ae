package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.json.JsonType;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.memory.KeyHash;
import org.jspecify.annotations.NullMarked;

/**
 * Digests a dumped JSON document as the set of its values with their paths. So its encoding does
 * not matter, and neither does the order of members, which Redis changes when it deletes a member.
 */
@NullMarked
final class DocumentSummary extends ModuleTransfer {
  DocumentSummary() {
    super(ModuleType.JSON);
  }

  @Override
  void summarize(ModuleInput dumped, Digest to) {
    JsonBudget budget = JsonBudget.unlimited();
    Slice text =
        JsonType.read(dumped.readString(), dumped.encoding(), DumpInput.STRING_MAX, 0, budget);
    add(JsonNode.of(text, budget), 0, to);
  }

  private static void add(JsonNode value, long place, Digest to) {
    JsonKind kind = value.kind();
    to.add(place, (kind.isContainer() ? Slice.of(kind.word()) : value.text()).copy());
    value.forEachChild(child -> {
      Slice step =
          kind == JsonKind.OBJECT ? child.name() : Slice.of(Integer.toString(child.index()));
      add(child, KeyHash.of(step.bytes(), step.from(), step.length(), place), to);
      return true;
    });
  }
}
