package io.pontoon.node.command.json;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import org.jspecify.annotations.NullMarked;

/** The value of JSON.MERGE: a merge patch of RFC 7396, in which a null member removes a member. */
@NullMarked
final class MergePatch {
  private final JsonNode patch;
  private final int depth;
  private final JsonBudget budget;

  MergePatch(Parsed patch, JsonBudget budget) {
    this.patch = JsonNode.of(patch.text(), budget);
    this.depth = patch.depth();
    this.budget = budget;
  }

  /**
   * Applies the patch. Every array and object of the patch ends up in the target. So the resulting
   * nesting depth is known in advance, and one check of it is enough.
   */
  void applyTo(JsonNode target) {
    JsonText.checkDepth(target.depth() + depth);
    target.edit(); // An empty patch is a write too.
    merge(target, patch);
  }

  private void merge(JsonNode target, JsonNode part) {
    if (target.kind() != JsonKind.OBJECT || part.kind() != JsonKind.OBJECT) {
      target.edit().replace(new Parsed(withoutNulls(part), 0));
      return;
    }
    part.forEachChild(change -> {
      JsonNode member = target.member(change.name());
      boolean removes = change.kind() == JsonKind.NULL;
      if (member != null && removes) {
        member.edit().remove();
      } else if (member != null) {
        merge(member, change);
      } else if (!removes) {
        target.edit().addMember(change.name(), new Parsed(withoutNulls(change), 0));
      }
      return true;
    });
  }

  private Slice withoutNulls(JsonNode part) {
    if (part.kind() != JsonKind.OBJECT) {
      return part.text();
    }
    budget.hold(part.text().length());
    ByteWriter out = new ByteWriter(part.text().length());
    writeWithoutNulls(part, out);
    return Slice.of(out);
  }

  private static void writeWithoutNulls(JsonNode part, ByteWriter out) {
    if (part.kind() != JsonKind.OBJECT) {
      part.text().appendTo(out);
      return;
    }
    out.putByte('{');
    int empty = out.length();
    part.forEachChild(member -> {
      if (member.kind() != JsonKind.NULL) {
        if (out.length() > empty) {
          out.putByte(',');
        }
        member.name().appendTo(out);
        out.putByte(':');
        writeWithoutNulls(member, out);
      }
      return true;
    });
    out.putByte('}');
  }
}
