package io.pontoon.router.message;

import io.pontoon.common.command.Glob;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.message.EventFields;
import io.pontoon.common.message.Notice;
import io.pontoon.common.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Who gets the messages of each channel and pattern at one loop: the confirmed subscriptions. */
final class Channels {
  private final Map<ChannelKind, Map<String, Set<Subscriber>>> receivers =
      new EnumMap<>(ChannelKind.class);
  private final MessageMeters meters;

  Channels(MessageMeters meters) {
    this.meters = meters;
    for (ChannelKind kind : ChannelKind.values()) {
      receivers.put(kind, new LinkedHashMap<>());
    }
  }

  void add(ChannelKind kind, String name, Subscriber subscriber) {
    if (receivers.get(kind).computeIfAbsent(name, none -> new LinkedHashSet<>()).add(subscriber)) {
      meters.subscribed(kind, name, 1);
    }
  }

  void remove(ChannelKind kind, String name, Subscriber subscriber) {
    Set<Subscriber> all = receivers.get(kind).get(name);
    if (all != null && all.remove(subscriber)) {
      meters.subscribed(kind, name, -1);
      if (all.isEmpty()) {
        receivers.get(kind).remove(name);
      }
    }
  }

  /** Answers an internal command of PUBSUB from this loop's subscriptions. */
  RespWriter describe(String command, ChannelKind kind, List<String> words) {
    Map<String, Set<Subscriber>> all = receivers.get(kind);
    RespWriter to = new RespWriter(256);
    switch (command) {
      case "count_channels" -> to.integer(all.size());
      case "count_subscribers" -> {
        to.array(2 * words.size());
        for (String name : words) {
          to.bulk(name);
          to.integer(all.getOrDefault(name, Set.of()).size());
        }
      }
      default -> list(all.keySet(), words.isEmpty() ? "*" : words.getFirst(), to);
    }
    return to;
  }

  private static void list(Set<String> names, String pattern, RespWriter to) {
    if (names.stream()
        .anyMatch(name -> (long) pattern.length() * name.length() > ChannelKind.MATCH_STEPS_MAX)) {
      to.error("ERR the pattern is too long to be matched with the channels; shorten it");
      return;
    }
    List<String> found = names.stream().filter(name -> Glob.matches(pattern, name)).toList();
    to.array(found.size());
    found.forEach(to::bulk);
  }

  /** Publishes a keyspace event to the subscribers of this loop. */
  void deliver(Notice.KeyEvent event) {
    String key = event.key();
    int end = event.event().indexOf(EventFields.SEPARATOR);
    String name = end < 0 ? event.event() : event.event().substring(0, end);
    deliver(event, EventClass.KEYSPACE, "__keyspace@", key, name);
    deliver(event, EventClass.KEYEVENT, "__keyevent@", name, key);
    if (end < 0) {
      return;
    }
    String fields = event.event().substring(end + 1);
    deliver(event, EventClass.SUBKEYSPACE, "__subkeyspace@", key, event.event());
    deliver(
        event,
        EventClass.SUBKEYEVENT,
        "__subkeyevent@",
        name,
        key.length() + ":" + key + "|" + fields);
    if (EventClass.SUBKEYSPACE_ITEM.isIn(event.classes()) && key.indexOf('\n') < 0) {
      for (String field : EventFields.split(fields)) {
        deliver(event, EventClass.SUBKEYSPACE_ITEM, "__subkeyspaceitem@", key + "\n" + field, name);
      }
    }
    deliver(event, EventClass.SUBKEYSPACE_EVENT, "__subkeyspaceevent@", name + "|" + key, fields);
  }

  private void deliver(
      Notice.KeyEvent event, EventClass on, String prefix, String subject, String message) {
    if (on.isIn(event.classes())) {
      String channel = prefix + event.database() + "__:" + subject;
      deliver(
          new Notice.Published(false, channel, message.getBytes(StandardCharsets.ISO_8859_1)),
          event.key());
    }
  }

  void deliver(Notice.Published message) {
    deliver(message, null);
  }

  /** {@code key}: the key of a keyspace event, which not every user may see; else null. */
  private void deliver(Notice.Published message, String key) {
    ChannelKind kind = message.shard() ? ChannelKind.SHARD : ChannelKind.CHANNEL;
    push(receivers.get(kind).getOrDefault(message.channel(), Set.of()), kind, null, message, key);
    if (message.shard()) {
      return;
    }
    for (var each : receivers.get(ChannelKind.PATTERN).entrySet()) {
      String pattern = each.getKey();
      if ((long) pattern.length() * message.channel().length() > ChannelKind.MATCH_STEPS_MAX) {
        each.getValue()
            .forEach(one ->
                one.recipient.disconnect("its pattern is too long to be matched with a key"));
      } else if (Glob.matches(pattern, message.channel())) {
        push(each.getValue(), ChannelKind.PATTERN, pattern, message, key);
      }
    }
  }

  /** The message is encoded once for each protocol. */
  private void push(
      Set<Subscriber> to, ChannelKind kind, String pattern, Notice.Published message, String key) {
    byte[][] encoded = new byte[2][];
    int delivered = 0;
    for (Subscriber subscriber : to) {
      if (key != null && !subscriber.recipient.seesKey(key)) {
        continue;
      }
      delivered++;
      int protocol = subscriber.recipient.resp3() ? 1 : 0;
      if (encoded[protocol] == null) {
        encoded[protocol] = encode(protocol == 1, kind, pattern, message);
      }
      if (!subscriber.removed) {
        subscriber.recipient.push(encoded[protocol]);
      }
    }
    meters.delivered.add(delivered);
  }

  private static byte[] encode(
      boolean resp3, ChannelKind kind, String pattern, Notice.Published message) {
    RespWriter to =
        new RespWriter(128 + message.channel().length() + message.message().length).protocol(resp3);
    to.push(pattern == null ? 3 : 4);
    to.bulk(kind.word("message"));
    if (pattern != null) {
      to.bulk(pattern);
    }
    to.bulk(message.channel());
    to.bulk(message.message());
    return to.toBytes();
  }
}
