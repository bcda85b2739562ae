package io.pontoon.node.store.json;

import static io.pontoon.node.store.encoding.Integrity.require;
import static io.pontoon.node.store.json.DocumentPages.NONE;
import static io.pontoon.node.store.json.DocumentPages.getInt;
import static io.pontoon.node.store.json.DocumentPages.putInt;

import io.pontoon.node.store.json.Leaves.Run;
import io.pontoon.node.store.json.text.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A large array or string: a B+tree whose branches count the items below each child. A branch is
 * its height in one byte, then a page number and a count for each child. The root is a branch.
 */
@NullMarked
final class LeafTree {
  private static final int CHILDREN_MAX = 64;
  static final int CHILD_BYTES = 2 * Integer.BYTES;

  /**
   * The maximum height of the tree. No valid document reaches this height, even if its branches
   * have few children.
   */
  static final int HEIGHT_MAX = 16;

  record Child(int page, int count) {}

  /**
   * Receives leaves one by one, and returns false to end the visit. {@code first} is the index of
   * the leaf's first item.
   */
  interface Visitor {
    boolean visit(byte[] leaf, int first);
  }

  /**
   * Tells whether a change affects any of the items from {@code first} to {@code end}, exclusive.
   */
  interface Scope {
    boolean affects(int first, int end);
  }

  /** Computes the new items of a leaf from its old items. */
  interface Change {
    Run apply(Run leaf, int first);
  }

  private final DocumentPages pages;
  private final Leaves leaves;

  LeafTree(DocumentPages pages, Leaves leaves) {
    this.pages = pages;
    this.leaves = leaves;
  }

  /**
   * Reads a branch. Heights must decrease towards the leaves, so a damaged tree cannot form a
   * cycle.
   */
  private byte[] branch(int page, int parentHeight) {
    byte[] branch = pages.read(page);
    require(
        branch.length % CHILD_BYTES == 1 && branch[0] > 0 && branch[0] < parentHeight,
        "a branch is malformed");
    return branch;
  }

  int size(int root) {
    byte[] branch = branch(root, HEIGHT_MAX + 1);
    int size = 0;
    for (int at = 1; at < branch.length; at += CHILD_BYTES) {
      size += getInt(branch, at + Integer.BYTES);
    }
    return size;
  }

  /** Visits the leaves that hold the items from {@code from} to {@code to}, exclusive. */
  boolean visit(int root, int from, int to, Visitor visitor) {
    return visit(branch(root, HEIGHT_MAX + 1), 0, from, to, visitor);
  }

  private boolean visit(byte[] branch, int start, int from, int to, Visitor visitor) {
    for (int at = 1, first = start; at < branch.length && first < to; at += CHILD_BYTES) {
      int child = getInt(branch, at);
      int end = first + getInt(branch, at + Integer.BYTES);
      if (end > from
          && !(branch[0] == 1
              ? visitor.visit(pages.read(child), first)
              : visit(branch(child, branch[0]), first, from, to, visitor))) {
        return false;
      }
      first = end;
    }
    return true;
  }

  /** Stores items in new leaves, and appends those leaves to {@code to}, for {@link #build}. */
  void addLeaves(Slice items, List<Child> to) {
    leaves.cut(items).forEach(run -> to.add(addLeaf(run)));
  }

  private Child addLeaf(Run run) {
    pages.addLeafBytes(run.text().length());
    return new Child(pages.add(run.text().copy()), run.count());
  }

  /** Returns the root of a new tree over these leaves. */
  int build(List<Child> children) {
    return root(addBranches(children, 1), 1);
  }

  /**
   * Applies {@code change} to the leaves that {@code scope} selects. Returns the new root, or
   * {@link DocumentPages#NONE} if no item is left. Item indexes refer to the tree before the
   * change.
   */
  int change(int root, Scope scope, Change change) {
    byte[] branch = branch(root, HEIGHT_MAX + 1);
    List<Child> top = new ArrayList<>(1);
    changeBranch(root, branch, 0, scope, change, top);
    return top.isEmpty() ? NONE : root(top, branch[0]);
  }

  private int root(List<Child> branches, int height) {
    return branches.size() == 1
        ? branches.getFirst().page
        : root(addBranches(branches, height + 1), height + 1);
  }

  private void changeBranch(
      int page, byte[] branch, int start, Scope scope, Change change, List<Child> to) {
    // Most changes leave this branch as it is. So the new list of children is built only when the
    // first changed child is found.
    List<Child> children = new ArrayList<>();
    List<Child> changed = new ArrayList<>(1);
    int listed = 1;
    int first = start;
    for (int at = 1; at < branch.length; at += CHILD_BYTES) {
      int count = getInt(branch, at + Integer.BYTES);
      if (scope.affects(first, first + count)) {
        Child child = new Child(getInt(branch, at), count);
        changed.clear();
        if (branch[0] == 1) {
          changeLeaf(child, first, change, changed);
        } else {
          changeBranch(child.page, branch(child.page, branch[0]), first, scope, change, changed);
        }
        if (changed.size() != 1 || !changed.getFirst().equals(child)) {
          list(branch, listed, at, children);
          children.addAll(changed);
          listed = at + CHILD_BYTES;
        }
      }
      first += count;
    }
    if (listed == 1) {
      to.add(new Child(page, first - start));
      return;
    }
    list(branch, listed, branch.length, children);
    if (children.isEmpty() || children.size() > CHILDREN_MAX) {
      pages.free(page);
      to.addAll(addBranches(children, branch[0]));
    } else {
      to.add(writeBranch(page, children, branch[0]));
    }
  }

  private static void list(byte[] branch, int from, int end, List<Child> to) {
    for (int at = from; at < end; at += CHILD_BYTES) {
      to.add(new Child(getInt(branch, at), getInt(branch, at + Integer.BYTES)));
    }
  }

  private void changeLeaf(Child leaf, int first, Change change, List<Child> to) {
    Slice before = Slice.of(pages.read(leaf.page));
    List<Run> runs = leaves.cut(change.apply(new Run(before, leaf.count), first));
    pages.addLeafBytes(-before.length());
    if (runs.isEmpty()) {
      pages.free(leaf.page);
      return;
    }
    Slice kept = runs.getFirst().text();
    if (!kept.isSameAs(before)) {
      pages.write(leaf.page, kept.copy());
    }
    pages.addLeafBytes(kept.length());
    to.add(new Child(leaf.page, runs.getFirst().count()));
    runs.subList(1, runs.size()).forEach(run -> to.add(addLeaf(run)));
  }

  /** Spreads children evenly over as few new branches as possible. */
  private List<Child> addBranches(List<Child> children, int height) {
    List<Child> branches = new ArrayList<>();
    int from = 0;
    for (int left = Math.ceilDiv(children.size(), CHILDREN_MAX); left > 0; left--) {
      int to = from + (children.size() - from) / left;
      branches.add(writeBranch(pages.allocate(), children.subList(from, to), height));
      from = to;
    }
    return branches;
  }

  private Child writeBranch(int page, List<Child> children, int height) {
    byte[] branch = new byte[1 + children.size() * CHILD_BYTES];
    branch[0] = (byte) height;
    int at = 1;
    int count = 0;
    for (Child child : children) {
      putInt(branch, at, child.page);
      putInt(branch, at + Integer.BYTES, child.count);
      at += CHILD_BYTES;
      count += child.count;
    }
    pages.write(page, branch);
    return new Child(page, count);
  }
}
