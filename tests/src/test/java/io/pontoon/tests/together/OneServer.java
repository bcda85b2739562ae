package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** One database, with as much of Redis as the tasks use, without connections. */
final class OneServer {
  private static final Reply OK = new Reply('+', "OK", null);

  private final Map<String, String> strings = new TreeMap<>();
  private final Map<String, List<String>> lists = new TreeMap<>();
  private final Map<String, TreeSet<String>> sets = new TreeMap<>();

  /** How often each key has changed. */
  private final Map<String, Integer> changes = new TreeMap<>();

  int changesOf(String key) {
    return changes.getOrDefault(key, 0);
  }

  /** How many keys there are. */
  int size() {
    return strings.size() + lists.size() + sets.size();
  }

  private void changed(String key) {
    changes.merge(key, 1, Integer::sum);
    lists.values().removeIf(List::isEmpty);
    sets.values().removeIf(TreeSet::isEmpty);
  }

  private static Reply number(long number) {
    return new Reply(':', Long.toString(number), null);
  }

  private static Reply text(String text) {
    return new Reply('$', text, null);
  }

  private static Reply texts(Iterable<String> texts) {
    List<Reply> parts = new ArrayList<>();
    texts.forEach(text -> parts.add(text(text)));
    return new Reply('*', null, parts);
  }

  Reply carryOut(String... words) {
    String key = words[1];
    return switch (words[0]) {
      case "GET" -> text(strings.get(key));
      case "MGET" -> texts(Arrays.stream(words).skip(1).map(strings::get).toList());
      case "SET", "MSET" -> set(words);
      case "INCRBY" -> add(key, Long.parseLong(words[2]));
      case "DECRBY" -> add(key, -Long.parseLong(words[2]));
      case "LRANGE" -> texts(lists.getOrDefault(key, List.of()));
      case "SMEMBERS" -> texts(sets.getOrDefault(key, new TreeSet<>()));
      case "RPUSH" -> push(key, words[2]);
      case "SADD" -> {
        boolean added = sets.computeIfAbsent(key, k -> new TreeSet<>()).add(words[2]);
        changed(key);
        yield number(added ? 1 : 0);
      }
      case "SMOVE" -> moveMember(key, words[2], words[3]);
      case "LMOVE", "BLMOVE" ->
          move(key, words[2], words[3].equals("LEFT"), words[4].equals("LEFT"));
      case "BLPOP", "BRPOP" ->
          pop(words[0].equals("BLPOP"), Arrays.copyOfRange(words, 1, words.length - 1));
      case "BLMPOP" -> pop(true, Arrays.copyOfRange(words, 3, words.length - 1));
      case "RPOPLPUSH" -> move(key, words[2], false, true);
      case "RENAME", "RENAMENX" -> rename(words[0].equals("RENAMENX"), key, words[2]);
      case "PERSIST" -> number(0);
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private Reply set(String... words) {
    for (int i = 1; i < words.length; i += 2) {
      strings.put(words[i], words[i + 1]);
      changed(words[i]);
    }
    return OK;
  }

  private Reply add(String key, long step) {
    long sum = Long.parseLong(strings.getOrDefault(key, "0")) + step;
    strings.put(key, Long.toString(sum));
    changed(key);
    return number(sum);
  }

  private Reply push(String key, String element) {
    List<String> list = lists.computeIfAbsent(key, k -> new ArrayList<>());
    list.add(element);
    changed(key);
    return number(list.size());
  }

  /** Whoever would have to wait gives up at once. */
  private Reply pop(boolean first, String... keys) {
    for (String key : keys) {
      List<String> list = lists.get(key);
      if (list != null) {
        String element = first ? list.removeFirst() : list.removeLast();
        changed(key);
        return texts(List.of(key, element));
      }
    }
    return new Reply('*', null, null);
  }

  private Reply moveMember(String from, String to, String member) {
    if (!sets.getOrDefault(from, new TreeSet<>()).remove(member)) {
      return number(0);
    }
    sets.computeIfAbsent(to, k -> new TreeSet<>()).add(member);
    changed(from);
    changed(to);
    return number(1);
  }

  private Reply move(String from, String to, boolean takesFirst, boolean becomesFirst) {
    List<String> source = lists.get(from);
    if (source == null) {
      return text(null);
    }
    String element = takesFirst ? source.removeFirst() : source.removeLast();
    List<String> target = lists.computeIfAbsent(to, k -> new ArrayList<>());
    target.add(becomesFirst ? 0 : target.size(), element);
    changed(from);
    changed(to);
    return text(element);
  }

  private Reply rename(boolean onlyToNew, String from, String to) {
    if (!lists.containsKey(from) && !sets.containsKey(from)) {
      return new Reply('-', "ERR no such key", null);
    }
    if (onlyToNew && (lists.containsKey(to) || sets.containsKey(to))) {
      return number(0);
    }
    List<String> list = lists.remove(from);
    TreeSet<String> set = sets.remove(from);
    lists.remove(to);
    sets.remove(to);
    if (list != null) {
      lists.put(to, list);
    } else {
      sets.put(to, set);
    }
    changed(from);
    changed(to);
    return onlyToNew ? number(1) : OK;
  }
}
