package io.pontoon.ops.objectstore;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Named byte arrays. Names are relative to the store's URL, with {@code /} between their parts. All
 * calls block, and any thread may make them.
 */
@NullMarked
public interface ObjectStore extends AutoCloseable {
  /**
   * The size limit of an object that {@link #get} returns: the largest output of {@link Sealer},
   * rounded up.
   */
  int OBJECT_BYTES_MAX = Sealer.CONTENT_BYTES_MAX + (1 << 20);

  /** The maximum number of entries in a page, as in S3. */
  int PAGE_ENTRIES_MAX = 1000;

  /** An object's name, and its size in bytes. */
  record Entry(String name, long size) {}

  /** One page of a listing, sorted by name. If {@code hasMore} is true, the page is not empty. */
  record Page(List<Entry> entries, boolean hasMore) {}

  /** Stores or replaces an object, atomically and durably. A failed call may have stored it. */
  void put(String name, byte[] content) throws StoreException;

  byte[] get(String name) throws StoreException;

  /**
   * Lists objects whose names begin with {@code prefix}.
   *
   * @param after only greater names are listed; empty for the first page
   */
  Page list(String prefix, String after) throws StoreException;

  /** Deletes an object, if it exists. */
  void delete(String name) throws StoreException;

  /** An object's location, for messages. */
  String url(String name);

  default List<Entry> listAll(String prefix) throws StoreException {
    return listAll(prefix, "");
  }

  /** All pages of {@link #list}. */
  default List<Entry> listAll(String prefix, String after) throws StoreException {
    Page page = list(prefix, after);
    List<Entry> all = new ArrayList<>(page.entries());
    while (page.hasMore()) {
      page = list(prefix, all.getLast().name());
      all.addAll(page.entries());
    }
    return all;
  }

  /**
   * The distinct name parts that follow {@code prefix} and have objects below them, sorted.
   *
   * @param prefix empty, or ending with {@code /}
   */
  default List<String> directories(String prefix) throws StoreException {
    return listAll(prefix).stream()
        .map(entry -> entry.name().substring(prefix.length()))
        .filter(rest -> rest.contains("/"))
        .map(rest -> rest.substring(0, rest.indexOf('/')))
        .distinct()
        .sorted()
        .toList();
  }

  /** The objects that {@link #getAll} was asked for. Used by one thread. */
  interface Reads extends AutoCloseable {
    /** The next object. After a failure, the next call returns the following object. */
    byte[] next() throws StoreException;

    @Override
    default void close() {}
  }

  /** Reads objects in order. A store may fetch ahead, as far as their stated sizes allow. */
  default Reads getAll(Iterator<Entry> objects) {
    return () -> get(objects.next().name());
  }

  /**
   * Makes later calls retry for minutes while a remote store is unavailable. This suits commands
   * that would otherwise have to start over; the archiver does its own retries instead.
   */
  default void retryOutages(Consumer<String> progress) {}

  @Override
  default void close() {}
}
