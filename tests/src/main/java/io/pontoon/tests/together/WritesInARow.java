package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Each client writes a number into the three keys of its own row, from left to right, the next key
 * once the write before was answered; then the next number. So the numbers of a row never rise to
 * the right, whoever reads it at one moment.
 */
final class WritesInARow implements SharedTask {
  private static final int KEYS = 3;

  private final Spread spread;
  private final Map<Integer, Row> rows = new TreeMap<>();
  private int made;

  WritesInARow(Spread spread) {
    this.spread = spread;
  }

  private final class Row {
    private final String name = spread.key("row" + made++);
    private int number = 1;
    private int written;

    private String key(int at) {
      return name + ":" + at;
    }

    List<String> keys() {
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        keys.add(key(i));
      }
      return keys;
    }
  }

  @Override
  public List<Request> next(Asker client) {
    Row own = rows.computeIfAbsent(client.number(), number -> new Row());
    return client.percent(40) ? read(client) : new Write(client, own).commands(client);
  }

  private List<Request> read(Asker client) {
    Row row = client.pick(List.copyOf(rows.values()));
    List<String> keys = row.keys();
    Collections.swap(keys, client.below(KEYS), client.below(KEYS));
    Deed look =
        new Deed() {
          @Override
          void done(List<Reply> replies) {
            check(keys, replies.size() == 1 ? replies.getFirst().parts() : replies);
          }
        };
    return client.percent(50)
        ? look.alone(Watched.words("MGET", keys))
        : look.transaction(keys.stream().map(key -> new String[] {"GET", key}).toList());
  }

  private static void check(List<String> keys, List<Reply> replies) {
    TreeMap<String, Long> row = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      row.put(keys.get(i), Watched.number(replies.get(i)));
    }
    List<Long> numbers = new ArrayList<>(row.values());
    if (numbers.get(0) < numbers.get(1) || numbers.get(1) < numbers.get(2)) {
      throw new BrokenPromise("a later write without an earlier one", row.toString());
    }
  }

  /** What a backup holds of all rows. */
  void audit(Map<String, String> dump) {
    for (Row row : rows.values()) {
      List<String> keys = row.keys();
      check(keys, keys.stream().map(key -> new Reply('$', dump.get(key), null)).toList());
    }
  }

  private final class Write extends Deed {
    private final Asker client;
    private final Row row;
    private int count;

    Write(Asker client, Row row) {
      this.client = client;
      this.row = row;
    }

    List<Request> commands(Asker client) {
      count = 1 + client.below(KEYS - row.written);
      String number = Integer.toString(row.number);
      if (count == 1 && client.percent(50)) {
        return alone("SET", row.key(row.written), number);
      }
      List<String> words = new ArrayList<>(List.of("MSET"));
      for (int i = row.written + count - 1; i >= row.written; i--) {
        words.addAll(List.of(row.key(i), number));
      }
      return alone(words.toArray(String[]::new));
    }

    @Override
    void done(List<Reply> replies) {
      row.written += count;
      if (row.written == KEYS) {
        row.written = 0;
        row.number++;
      }
    }

    /** It may yet be carried out, and put back an older number: this row is written no more. */
    @Override
    void unknown() {
      rows.put(client.number(), new Row());
    }
  }

  @Override
  public List<String[]> last() {
    return rows.values().stream()
        .flatMap(row -> row.keys().stream())
        .map(key -> new String[] {"GET", key})
        .toList();
  }

  @Override
  public void judge(List<Reply> ends) {
    int at = 0;
    for (Row row : rows.values()) {
      List<Reply> row3 = ends.subList(at, at += KEYS);
      check(row.keys(), row3);
      if (Watched.number(row3.getLast()) != row.number - 1) {
        throw new BrokenPromise(
            "a lost write", row.name + " ends as " + row3 + " at " + row.number);
      }
    }
  }
}
