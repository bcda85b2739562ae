package io.pontoon.node.store.json;

import static io.pontoon.node.store.encoding.Integrity.require;
import static io.pontoon.node.store.json.DocumentPages.NONE;
import static io.pontoon.node.store.json.DocumentPages.getInt;

import io.pontoon.node.store.Pages;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.memory.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Checks the text of a {@link JsonDocument}, the pages that it refers to, and the free list. */
@NullMarked
public final class DocumentCheck {
  private static final String NO_JSON = "its text is not JSON";
  private static final Pattern SCALAR =
      Pattern.compile("true|false|null|-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

  private final StoredValue document;
  private long leafBytes;

  private DocumentCheck(StoredValue document) {
    this.document = document;
  }

  public static void run(StoredValue document) {
    DocumentCheck check = new DocumentCheck(document);
    ByteBuffer cell = document.cell();
    int root = document.isPaged() ? JsonDocument.ROOT : 0;
    require(check.value(StoredValue.bytes(cell), root, 0) == cell.limit(), NO_JSON);
    if (document.isPaged()) {
      require(check.leafBytes == cell.getLong(JsonDocument.LEAF_BYTES), "its size is wrong");
      check.freeList(cell.getInt(Pages.BOUND));
    }
  }

  private byte[] page(int number) {
    return StoredValue.bytes(document.page(number));
  }

  private void freeList(int bound) {
    Set<Integer> free = new TreeSet<>();
    int page = 0;
    do {
      ByteBuffer list = document.page(page);
      page = list.getInt();
      while (list.hasRemaining()) {
        int number = list.getInt();
        require(
            number > 0 && number < bound && free.add(number) && !document.hasPage(number),
            "its list of free pages is wrong");
      }
    } while (page != NONE);
    require(document.claimedPages() + free.size() == bound, "a page is neither used nor free");
  }

  /**
   * Checks the value that begins at {@code at} and is nested in {@code depth} containers. Returns
   * the position after it.
   */
  private int value(byte[] text, int at, int depth) {
    require(depth <= JsonText.DEPTH_MAX, "it is nested too deeply");
    switch (text[at]) {
      case '"' -> {
        return string(text, at);
      }
      case '[', '{' -> {
        return container(text, at, depth);
      }
      case JsonText.STRING_REFERENCE -> tree(JsonText.page(text, at), Leaves.CHARACTERS, depth);
      case JsonText.ARRAY_REFERENCE -> tree(JsonText.page(text, at), Leaves.ELEMENTS, depth);
      case JsonText.OBJECT_REFERENCE -> object(page(JsonText.page(text, at)), depth);
      default -> {
        return scalar(text, at);
      }
    }
    return at + JsonText.REFERENCE_LENGTH;
  }

  private static int string(byte[] text, int at) {
    int end = JsonStrings.end(text, at);
    require(text[at] == '"' && JsonStrings.nextControl(text, at, end) == end, NO_JSON);
    return end;
  }

  private static int scalar(byte[] text, int at) {
    int end = at;
    boolean isDigits = true;
    for (; end < text.length && text[end] != ',' && text[end] != ']' && text[end] != '}'; end++) {
      isDigits &= text[end] >= '0' && text[end] <= '9';
    }
    require(
        (isDigits && end > at)
            || SCALAR.matcher(new String(text, at, end - at, StandardCharsets.US_ASCII)).matches(),
        NO_JSON);
    return end;
  }

  private int container(byte[] text, int from, int depth) {
    boolean isObject = text[from] == '{';
    byte close = (byte) (isObject ? '}' : ']');
    int at = from + 1;
    for (boolean hasMore = text[at] != close; hasMore; at += hasMore ? 1 : 0) {
      at = item(text, at, isObject, depth);
      hasMore = text[at] == ',';
    }
    require(text[at] == close, NO_JSON);
    return at + 1;
  }

  private int item(byte[] text, int from, boolean isMember, int depth) {
    int at = isMember ? string(text, from) + 1 : from;
    require(!isMember || text[at - 1] == ':', NO_JSON);
    return value(text, at, depth + 1);
  }

  /**
   * Checks one element or member of a leaf, and returns the position after the comma that ends it.
   */
  private int leafItem(byte[] leaf, int from, boolean isMember, int depth) {
    int end = item(leaf, from, isMember, depth);
    require(leaf[end] == ',', NO_JSON);
    return end + 1;
  }

  private void tree(int root, Leaves leaves, int depth) {
    byte[] branch = page(root);
    require(branch[0] > 0 && branch[0] <= LeafTree.HEIGHT_MAX, "a tree has an impossible height");
    require(branch(branch, leaves, depth) > 0, "a tree is empty");
  }

  private long branch(byte[] branch, Leaves leaves, int depth) {
    long count = 0;
    for (int at = 1; at < branch.length; at += LeafTree.CHILD_BYTES) {
      byte[] child = page(getInt(branch, at));
      require(branch[0] == 1 || child[0] == branch[0] - 1, "a tree is not balanced");
      long below = branch[0] == 1 ? leaf(child, leaves, depth) : branch(child, leaves, depth);
      require(below > 0 && below == getInt(branch, at + Integer.BYTES), "a count is wrong");
      count += below;
    }
    return count;
  }

  private int leaf(byte[] leaf, Leaves leaves, int depth) {
    leafBytes += leaf.length;
    int count = 0;
    int at = 0;
    for (; at < leaf.length; count++) {
      if (leaves == Leaves.CHARACTERS) {
        require((leaf[at] & 0xff) >= ' ' && leaf[at] != '"', NO_JSON);
        at = leaves.next(leaf, at);
      } else {
        at = leafItem(leaf, at, false, depth);
      }
    }
    require(at == leaf.length, NO_JSON);
    return count;
  }

  private void object(byte[] head, int depth) {
    require(head.length == LargeObject.HEAD_BYTES, "an object has no valid head");
    int size = 0;
    int previous = NONE;
    long sum = 0;
    for (int page = getInt(head, LargeObject.FIRST); page != NONE; ) {
      byte[] leaf = page(page);
      leafBytes += leaf.length;
      require(
          getInt(leaf, LargeObject.PREVIOUS) == previous && leaf.length > LargeObject.MEMBERS,
          "the leaves of an object are not linked");
      for (int at = LargeObject.MEMBERS; at < leaf.length; size++) {
        sum += KeyHash.mix(NameIndex.entry(LargeObject.hash(head, leaf, at), page));
        at = leafItem(leaf, at, true, depth);
      }
      previous = page;
      page = getInt(leaf, LargeObject.NEXT);
    }
    require(
        size == getInt(head, LargeObject.SIZE) && previous == getInt(head, LargeObject.LAST),
        "the head of an object disagrees with its leaves");
    require(
        size > 0 && sum == index(getInt(head, LargeObject.INDEX), 0, 0),
        "the index of an object disagrees with its members");
  }

  /**
   * Checks the subtree of a {@link NameIndex} at {@code page}, and returns a checksum of its
   * entries. Their hashes must begin with the {@code used} bits of {@code prefix}.
   */
  private long index(int page, int used, long prefix) {
    byte[] bytes = page(page);
    long sum = 0;
    if (NameIndex.isBranch(bytes)) {
      NameIndex.requireBranchAt(used);
      for (int digit = 0; digit < 1 << NameIndex.BITS; digit++) {
        int child = getInt(bytes, 1 + Integer.BYTES * digit);
        long longer = prefix << NameIndex.BITS | digit;
        sum += child == NONE ? 0 : index(child, used + NameIndex.BITS, longer);
      }
      return sum;
    }
    for (int at = 0; at < bytes.length; at += NameIndex.ENTRY_BYTES) {
      long hash = Integer.toUnsignedLong(getInt(bytes, at));
      require(hash >>> (Integer.SIZE - used) == prefix, "a name lies in the wrong bucket");
      sum += KeyHash.mix(NameIndex.entryAt(bytes, at));
    }
    return sum;
  }
}
