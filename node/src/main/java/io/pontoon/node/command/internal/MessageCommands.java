package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Glob;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.Notice;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.KeyspaceEvents;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.message.Mailbox;
import io.pontoon.node.message.Mailboxes;
import io.pontoon.node.message.SubscriptionTable;
import io.pontoon.node.store.encoding.Numbers;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The internal commands by which routers publish, subscribe and read their mailboxes. Their rows in
 * the command table tell the arguments.
 */
public final class MessageCommands {
  private static final String DROPPED =
      "TRYAGAIN the cluster has given up this router's subscriptions; not executed";
  private static final String TOO_MANY =
      "BUSY the cluster has too many subscriptions; they may take a quarter of a node's heap"
          + " (-Xmx)";
  static final String UNREAD = "BUSY routers have too many messages yet to deliver; not executed";
  static final String TOO_LONG =
      "ERR channels and patterns are too long to be matched; not executed";
  private static final ChannelKind[] KINDS = ChannelKind.values();

  private MessageCommands() {}

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(table.internal("publish"), ofKind(MessageCommands::publish));
    binder.bind(table.internal("subscribe"), ofKind(MessageCommands::subscribe));
    binder.bind(table.internal("list_channels"), ofKind(MessageCommands::listChannels));
    binder.bind(
        table.internal("count_channels"),
        ofKind((x, kind) -> x.reply.integer(subscriptions(x).names(kind).size())));
    binder.bind(table.internal("count_subscribers"), ofKind(MessageCommands::countSubscribers));
    binder.bind(table.internal("count_receivers"), ofKind(MessageCommands::countReceivers));
    binder.bind(table.internal("read_mailbox"), MessageCommands::readMailbox);
    binder.bind(table.internal("trim_mailbox"), MessageCommands::trimMailbox);
    binder.bind(table.internal("close_mailbox"), MessageCommands::closeMailbox);
    binder.bind(table.internal("follow_keys"), MessageCommands::followKeys);
    binder.bind(table.internal("notify"), KeyspaceEvents::replay);
    binder.bind(table.internal("written_by"), MessageCommands::writtenBy);
  }

  private static CommandFunction ofKind(BiConsumer<Execution, ChannelKind> function) {
    return x -> {
      long kind = number(x, 1);
      if (kind < KINDS.length) {
        function.accept(x, KINDS[(int) kind]);
      } else {
        x.reply.error(Errors.SYNTAX);
      }
    };
  }

  /** Routers send no negative numbers; whatever else comes counts as 0. */
  private static long number(Execution x, int i) {
    return Math.max(0, Numbers.parse(x.args.array(), x.args.offset(i), x.args.length(i)));
  }

  private static int smallNumber(Execution x, int i) {
    return (int) Math.min(number(x, i), Integer.MAX_VALUE);
  }

  /** The first argument is a key that names the slot. */
  private static int slot(Execution x) {
    return Slots.plain(x.args.array(), x.args.offset(0), x.args.length(0));
  }

  private static SubscriptionTable subscriptions(Execution x) {
    return x.events.mailboxes().subscriptions(slot(x));
  }

  /** For a command that posts or changes who is told: the events before it are posted first. */
  private static Mailboxes mailboxes(Execution x) {
    x.events.post(x.now);
    return x.events.mailboxes();
  }

  private static void publish(Execution x, ChannelKind kind) {
    Mailboxes mailboxes = mailboxes(x);
    if (!mailboxes.makeRoom(x.now)) {
      x.reply.error(UNREAD);
    } else if (canMatch(x)) {
      String channel = x.args.text(2);
      Map<Long, Mailbox> to = new TreeMap<>();
      x.reply.integer(
          subscriptions(x).receivers(kind, channel, id -> to.put(id, mailboxes.find(id))));
      mailboxes.post(
          new Notice.Published(kind == ChannelKind.SHARD, channel, x.args.bytes(3)),
          to.values(),
          x.now);
    }
  }

  private static void countReceivers(Execution x, ChannelKind kind) {
    if (canMatch(x)) {
      x.reply.integer(subscriptions(x).receivers(kind, x.args.text(2), id -> {}));
    }
  }

  private static boolean canMatch(Execution x) {
    boolean can = subscriptions(x).canMatch(x.args.length(2));
    if (!can) {
      x.reply.error(TOO_LONG);
    } else {
      x.keyspace.effort().report(subscriptions(x).matchSteps(x.args.length(2)));
    }
    return can;
  }

  /** After an error some counts may be set: the router sends all of them again. */
  private static void subscribe(Execution x, ChannelKind kind) {
    Mailboxes mailboxes = mailboxes(x);
    Mailbox mailbox = mailboxes.open(number(x, 2));
    if (mailbox == null) {
      x.reply.error(DROPPED);
      return;
    }
    long heapMax = x.limits.elementMax() == 0 ? 0 : x.limits.replyMax();
    boolean fits = true;
    for (int i = 4; i + 1 < x.args.count(); i += 2) {
      fits &=
          mailboxes.subscribe(
              slot(x), kind, x.args.text(i), mailbox.id(), smallNumber(x, i + 1), heapMax);
    }
    if (!fits) {
      x.reply.error(TOO_MANY);
      return;
    }
    if (number(x, 3) != 0) {
      mailboxes.post(new Notice.Subscribed(number(x, 3)), List.of(mailbox), x.now);
    }
    x.reply.ok();
  }

  private static void listChannels(Execution x, ChannelKind kind) {
    Collection<String> names = x.events.mailboxes().names(kind);
    long bytes = names.stream().mapToLong(String::length).sum();
    if (x.args.count() > 2) {
      String pattern = x.args.text(2);
      if (bytes * pattern.length() > ChannelKind.MATCH_STEPS_MAX) {
        x.reply.error(TOO_LONG);
        return;
      }
      x.keyspace.effort().report(bytes * pattern.length());
      names = names.stream().filter(name -> Glob.matches(pattern, name)).toList();
    }
    x.reply.array(names.size());
    names.forEach(x.reply::bulk);
  }

  private static void countSubscribers(Execution x, ChannelKind kind) {
    x.reply.array(2 * (x.args.count() - 2));
    for (int i = 2; i < x.args.count(); i++) {
      String name = x.args.text(i);
      x.reply.bulk(name);
      x.reply.integer(subscriptions(x).subscribers(kind, name));
    }
  }

  private static void readMailbox(Execution x) {
    long id = number(x, 0);
    Mailboxes mailboxes = x.events.mailboxes();
    Mailbox mailbox = mailboxes.find(id);
    x.events.readers().add(new EventBuffer.Reader(id, number(x, 1), number(x, 2) != 0));
    x.reply.integer(mailbox != null ? mailbox.end() : mailboxes.isDropped(id) ? -1 : 0);
  }

  private static void trimMailbox(Execution x) {
    Mailboxes mailboxes = x.events.mailboxes();
    Mailbox mailbox = mailboxes.find(number(x, 0));
    if (mailbox != null) {
      mailboxes.trim(mailbox, number(x, 1));
    }
    x.reply.ok();
  }

  private static void closeMailbox(Execution x) {
    mailboxes(x).close(number(x, 0));
    x.reply.ok();
  }

  private static void followKeys(Execution x) {
    Mailboxes mailboxes = mailboxes(x);
    Mailbox mailbox = mailboxes.open(number(x, 0));
    if (mailbox == null) {
      x.reply.error(DROPPED);
      return;
    }
    long version = number(x, 1);
    mailboxes.follow(mailbox, new Mailbox.Interest(version, number(x, 2) != 0, number(x, 3) != 0));
    mailboxes.post(new Notice.Following(version, x.events.movesEpoch()), List.of(mailbox), x.now);
    x.reply.ok();
  }

  private static void writtenBy(Execution x) {
    x.events.writtenBy(number(x, 0), number(x, 1));
    x.reply.ok();
  }
}
