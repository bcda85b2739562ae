package io.pontoon.node.store.json;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonParser;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.memory.KeyHash;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/**
 * One document during one command. A small document's cell holds its text. A large document's cell
 * holds the head of {@link Pages}, the total size of its leaves as a long, and the text of its
 * root.
 */
@NullMarked
public final class JsonDocument {
  static final int LEAF_BYTES = Pages.HEAD;
  static final int ROOT = LEAF_BYTES + Long.BYTES;

  private DocumentPages pages;
  private JsonNode root;

  private JsonDocument(DocumentPages pages, Slice root) {
    this.pages = pages;
    this.root = new JsonNode(pages, root);
  }

  /**
   * A new document from canonical text.
   *
   * @param seed from the log entry
   */
  public static JsonDocument create(Slice text, JsonBudget budget, long seed) {
    DocumentPages pages = new DocumentPages(budget, seed);
    if (text.length() <= Packer.INLINE_MAX) {
      return new JsonDocument(pages, text);
    }
    ByteWriter root = new ByteWriter(Packer.INLINE_MAX);
    Packer.pack(pages, text, root);
    return new JsonDocument(pages, Slice.of(root));
  }

  /** The document in a key's entry. The seed matters only if it is edited. */
  public static JsonDocument open(Keyspace keyspace, long entry, JsonBudget budget, long seed) {
    byte[] cell = new byte[keyspace.valueLength(entry)];
    keyspace.readValue(entry, 0, cell, 0, cell.length);
    budget.step(1);
    if (cell[0] != Pages.PAGED) {
      return new JsonDocument(new DocumentPages(budget, seed), Slice.of(cell));
    }
    ByteBuffer head = ByteBuffer.wrap(cell).order(ByteOrder.nativeOrder());
    DocumentPages pages =
        new DocumentPages(
            budget,
            seed,
            keyspace,
            keyspace.writer().slotOf(entry),
            head.getLong(Pages.ID),
            head.getInt(Pages.BOUND),
            head.getLong(LEAF_BYTES));
    return new JsonDocument(pages, new Slice(cell, ROOT, cell.length));
  }

  public JsonNode root() {
    return root;
  }

  /** An estimate of the text's length that is never too low. */
  private long size() {
    return pages.leafBytes() + root.text().length();
  }

  /**
   * Applies the edits of all nodes, on the heap. Returns whether there were any.
   *
   * @param sizeMax the size in bytes that the document may not exceed
   */
  public boolean applyEdits(int sizeMax) {
    Edit edit = root.edit;
    if (edit == null) {
      return false;
    }
    if (edit.replacement != null) { // The old pages are freed lazily.
      JsonDocument replaced = create(edit.replacement, pages.budget, pages.seed);
      pages = replaced.pages;
      root = replaced.root;
      return true;
    }
    long before = size();
    ByteWriter edited = new ByteWriter(root.text().length() + 32);
    new Editor(pages).apply(root.text().bytes(), edit, edited);
    root = new JsonNode(pages, Slice.of(edited));
    if (size() > Math.max(before, sizeMax)) {
      throw JsonParser.tooLong(sizeMax);
    }
    return true;
  }

  /**
   * Stores the document under a key, which keeps its expiry.
   *
   * @param entry the key's live entry, which must be a document; or {@link Keyspace#ABSENT}
   */
  public void commit(Keyspace keyspace, Slice key, long entry) {
    long expireAt = entry == ABSENT ? Keyspace.NO_EXPIRY : keyspace.expiry().expireAt(entry);
    boolean isPaged = pages.leafBytes() > 0;
    boolean keepsPages = isPaged && pages.isStored();
    if (entry == ABSENT || (!keepsPages && Pages.isPaged(keyspace, entry))) {
      keyspace.remove(key.bytes(), key.from(), key.length());
    }
    Slice cell = root.text();
    if (isPaged) {
      int slot = keyspace.rules().slot(key.bytes(), key.from(), key.length());
      // All keys of a JSON.MSET have the same seed, so the key is mixed in.
      long random = KeyHash.of(key.bytes(), key.from(), key.length(), pages.seed);
      long id = keepsPages ? pages.id() : keyspace.writer().pages().freeId(slot, random);
      pages.flush(keyspace, slot, id);
      byte[] bytes = new byte[ROOT + cell.length()];
      Pages.writeHead(bytes, id, pages.bound());
      ByteBuffer head = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
      head.putLong(LEAF_BYTES, pages.leafBytes())
          .put(ROOT, cell.bytes(), cell.from(), cell.length());
      cell = Slice.of(bytes);
    }
    keyspace.putEntry(
        ValueType.JSON,
        key.bytes(),
        key.from(),
        key.length(),
        cell.bytes(),
        cell.from(),
        cell.length(),
        expireAt);
  }
}
