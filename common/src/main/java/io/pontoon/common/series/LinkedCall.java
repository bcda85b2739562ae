package io.pontoon.common.series;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.Calls;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Executes a command that follows {@link Links}, as calls that each touch only the keys they name.
 * A router makes these calls within one planned transaction, wherever the series are.
 *
 * <p>Within that transaction, a write that affects other series replies with an array: its ordinary
 * reply, then pairs of a destination series and the changes to apply to it. Any other command is
 * refused with {@link Signal.NeedsOtherKeys} if it needs another series.
 */
@NullMarked
public final class LinkedCall {
  private static final byte[] OK = bytes("+OK\r\n");

  private final Calls calls;
  private final CommandSpec spec;
  private final Args args;
  private final Consumer<byte[]> done;

  /**
   * The command must be a RENAME, or one for which {@link #needsLinks} is true. {@code done}
   * receives its reply.
   */
  public LinkedCall(Calls calls, CommandSpec spec, Args args, Consumer<byte[]> done) {
    this.calls = calls;
    this.spec = spec;
    this.args = args.copy();
    this.done = done;
  }

  /**
   * Whether a command with the trait {@code follows_links} may need another series, given its
   * options.
   */
  public static boolean needsLinks(CommandSpec spec, Args args) {
    return spec.isWrite() || isInfo(spec) || new SeriesArguments(spec, args, 1).find("LATEST") >= 0;
  }

  /**
   * Whether the command creates or deletes a compaction rule, which always needs a router's
   * transaction.
   */
  public static boolean changesRules(CommandSpec spec) {
    return spec.has(Trait.FOLLOWS_LINKS) && spec.across() == Across.VALUES;
  }

  /**
   * Whether the command is TS.INFO, which shows a series' links and so must check them against the
   * linked series.
   */
  public static boolean isInfo(CommandSpec spec) {
    return spec.name().equals("ts.info");
  }

  public void run(boolean isReplyUsed) {
    if (spec.name().equals("ts.createrule")) {
      createRule(args.bytes(0), args.bytes(1));
    } else if (changesRules(spec)) {
      deleteRule(args.bytes(0), args.bytes(1));
    } else if (spec.across().renames()) {
      calls.call(spec, args, isReplyUsed, this::renameIfRefused);
    } else if (spec.isWrite()) {
      calls.call(spec, args, true, this::compact);
    } else {
      call("series_links", reply -> read(linksOrNone(reply)), args.bytes(0));
    }
  }

  /** Continues a read that a group has refused with these links; needs cluster version 10. */
  public void resume(byte[] links) {
    Links own = Links.decode(links);
    byte[] key = args.bytes(0);
    byte[] source = own.source == null ? null : SeriesNames.resolve(key, own.source);
    if (source == null || !spec.name().equals("ts.get") || !SeriesNames.mayLink(key, source)) {
      read(own);
      return;
    }
    // An open bucket is the whole reply, so the source's group can give it.
    Consumer<byte[]> then =
        reply -> {
          if (reply[0] == '*') {
            done.accept(reply);
          } else {
            readWith(new Links());
          }
        };
    call("series_latest", then, source, key);
  }

  private void renameIfRefused(byte[] reply) {
    if (Signal.of(reply) instanceof Signal.NeedsOtherKeys) {
      validLinks(args.bytes(0), links -> rename(args.bytes(0), links, args.bytes(1)));
    } else {
      done.accept(reply);
    }
  }

  /**
   * Continues a read command once the links of its series have arrived. If the series does not
   * exist, the command is executed anyway, so that it replies with its own error for a missing key.
   */
  private void read(Links own) {
    if (isInfo(spec) && !own.names().isEmpty()) {
      confirmAll(args.bytes(0), own, this::readWith);
    } else if (own.source != null) {
      linksOfPartner(args.bytes(0), own.source, this::readWith);
    } else {
      calls.call(spec, args, true, done);
    }
  }

  private void readWith(Links links) {
    List<byte[]> words = new ArrayList<>();
    IntStream.range(0, args.count()).forEach(i -> words.add(args.bytes(i)));
    Collections.addAll(words, bytes(spec.name()), links.encode());
    call("series_read", done, words.toArray(byte[][]::new));
  }

  /** A link, with the source's full name and the destination's relative one. */
  private record Link(String source, String destination) {}

  /**
   * Extracts the changes for compaction destinations from a write's reply, and applies them to
   * those series.
   */
  private void compact(byte[] reply) {
    RespWriter out = new RespWriter(reply.length);
    Map<Link, List<byte[]>> changes = new LinkedHashMap<>();
    int at = spec.across() == Across.SPLIT && reply[0] == '*' ? ReplyScan.afterLine(reply, 0) : 0;
    out.raw(reply, 0, at);
    for (int key = 0; at < reply.length; key += spec.keyStep()) {
      int[] parts = {at};
      if (reply[at] == '*') {
        parts = ReplyScan.elements(reply, at);
      }
      out.raw(reply, parts[0], ReplyScan.afterLine(reply, parts[0]) - parts[0]);
      for (int i = 1; i < parts.length; i += 2) {
        Link link = new Link(args.text(key), ReplyScan.text(reply, parts[i]));
        byte[] change = ReplyScan.content(reply, parts[i + 1]);
        changes.computeIfAbsent(link, _ -> new ArrayList<>()).add(change);
      }
      at = ReplyScan.after(reply, at);
    }
    inTurn(
        changes.entrySet().iterator(),
        (each, next) -> apply(each.getKey(), each.getValue(), next),
        () -> done.accept(out.toBytes()));
  }

  /**
   * Applies changes to a link's destination. The rule ends if its destination no longer names the
   * source. As in Redis, a destination that the user may not update is skipped.
   */
  private void apply(Link link, List<byte[]> changes, Runnable next) {
    byte[] source = bytes(link.source);
    byte[] destination = SeriesNames.resolve(source, link.destination);
    if (!calls.mayUpdate(SeriesNames.withoutDatabase(destination))) {
      next.run();
      return;
    }
    changes.addAll(0, List.of(destination, source));
    Consumer<byte[]> applied =
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            edit(source, links -> links.remove(link.destination), "", next);
          } else {
            next.run();
          }
        };
    call("series_compact", applied, changes.toArray(byte[][]::new));
  }

  private void createRule(byte[] source, byte[] destination) {
    Rule rule;
    try {
      rule = Rule.parse(new SeriesArguments(spec, args, 2), SeriesNames.relative(destination));
    } catch (SeriesException wrong) {
      fail(wrong.reply());
      return;
    }
    if (Arrays.equals(source, destination)) {
      fail("ERR TSDB: the source key and destination key should be different");
    } else if (!SeriesNames.mayLink(source, destination)) {
      fail("ERR TSDB: the source key and destination key should be in the same keyspace");
    } else {
      calls.expect(CommandTable.standard().internal("series_links"), Args.of(List.of(destination)));
      validLinks(source, from -> validLinks(destination, to -> link(rule, from, to)));
    }
  }

  private void link(Rule rule, Links from, Links to) {
    boolean hadSource = to.source != null;
    from.rules.add(rule);
    to.source = SeriesNames.relative(args.bytes(0));
    if (from.source != null) {
      fail("ERR TSDB: the source key already has a source rule");
    } else if (!to.rules.isEmpty()) {
      fail("ERR TSDB: the destination key already has a dst rule");
    } else if (hadSource) {
      fail("ERR TSDB: the destination key already has a src rule");
    } else if (isTooLarge(from) || isTooLarge(to)) {
      fail(Links.TOO_LARGE);
    } else {
      Runnable second = () -> store(args.bytes(1), to, "ts.createrule:dest", () -> done.accept(OK));
      store(args.bytes(0), from, "ts.createrule:src", second);
    }
  }

  private static boolean isTooLarge(Links links) {
    return links.encode().length > Links.BYTES_MAX;
  }

  private void deleteRule(byte[] source, byte[] destination) {
    String name = SeriesNames.relative(destination);
    Runnable second =
        () ->
            edit(destination, to -> to.source = null, "ts.deleterule:dest", () -> done.accept(OK));
    validLinks(
        source,
        from -> {
          if (from.rule(name).isEmpty() || !SeriesNames.mayLink(source, destination)) {
            fail("ERR TSDB: compaction rule does not exist");
          } else {
            from.remove(name);
            store(source, from, "ts.deleterule:src", second);
          }
        });
  }

  /**
   * Renames a series. The linked series store its name in their own links, whose size is limited.
   * So before anything changes, this checks that the new name fits into the links of each linked
   * series.
   */
  private void rename(byte[] from, Links links, byte[] to) {
    Map<String, Links> partners = new LinkedHashMap<>();
    BiConsumer<String, Runnable> collect =
        (name, next) ->
            linksOfPartner(
                from,
                name,
                theirs -> {
                  theirs.rename(SeriesNames.relative(from), SeriesNames.relative(to));
                  if (isTooLarge(theirs)) {
                    fail(Links.TOO_LARGE);
                  } else {
                    partners.put(name, theirs);
                    next.run();
                  }
                });
    // A group refuses to rename a series with links. So the links are cleared before the rename,
    // and restored after it.
    Runnable move = () -> calls.call(spec, args, true, reply -> relink(reply, links, partners));
    inTurn(links.names().iterator(), collect, () -> store(from, new Links(), "", move));
  }

  private void relink(byte[] reply, Links links, Map<String, Links> partners) {
    byte[] to = args.bytes(1);
    Runnable finish = () -> done.accept(reply);
    if (ReplyScan.isError(reply, 0) || reply[1] == '0') {
      store(args.bytes(0), links, "", finish);
    } else if (!SeriesNames.mayLink(args.bytes(0), to)) {
      finish.run();
    } else {
      links.remove(SeriesNames.relative(to));
      partners.remove(SeriesNames.relative(to));
      inTurn(
          partners.entrySet().iterator(),
          (each, next) -> store(SeriesNames.resolve(to, each.getKey()), each.getValue(), "", next),
          () -> store(to, links, "", finish));
    }
  }

  /** Reads the links of a series. If there is no such series, the command ends with that error. */
  private void links(byte[] key, Consumer<Links> then) {
    call(
        "series_links",
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            done.accept(reply);
          } else {
            then.accept(decode(reply));
          }
        },
        key);
  }

  /**
   * Reads the links of the series that {@code key} links to by this name; they are empty if that
   * series is gone.
   */
  private void linksOfPartner(byte[] key, String name, Consumer<Links> then) {
    byte[] partner = SeriesNames.resolve(key, name);
    boolean mayLink = SeriesNames.mayLink(key, partner);
    call("series_links", reply -> then.accept(mayLink ? linksOrNone(reply) : new Links()), partner);
  }

  /** Like {@link #links}, but omits each link whose other series does not link back. */
  private void validLinks(byte[] key, Consumer<Links> then) {
    links(key, links -> confirmAll(key, links, then));
  }

  private void confirmAll(byte[] key, Links links, Consumer<Links> then) {
    inTurn(
        links.names().iterator(),
        (name, next) -> confirm(key, links, name, next),
        () -> then.accept(links));
  }

  private void confirm(byte[] key, Links links, String name, Runnable next) {
    String own = SeriesNames.relative(key);
    linksOfPartner(
        key,
        name,
        theirs -> {
          if (name.equals(links.source) ? theirs.rule(own).isEmpty() : !own.equals(theirs.source)) {
            links.remove(name);
          }
          next.run();
        });
  }

  private void edit(byte[] key, Consumer<Links> change, String event, Runnable then) {
    links(key, change.andThen(links -> store(key, links, event, then)));
  }

  private void store(byte[] key, Links links, String event, Runnable then) {
    call("series_relink", _ -> then.run(), key, links.encode(), bytes(event));
  }

  private void call(String name, Consumer<byte[]> then, byte[]... words) {
    CommandSpec row = CommandTable.standard().internal(name);
    calls.call(row, Args.of(List.of(words)), !row.isWrite(), then);
  }

  private void fail(String error) {
    done.accept(bytes("-" + error + "\r\n"));
  }

  /**
   * Runs an asynchronous step for each item in turn. Steps that finish immediately do not deepen
   * the stack.
   */
  private static <T> void inTurn(Iterator<T> items, BiConsumer<T, Runnable> step, Runnable then) {
    while (items.hasNext()) {
      // The step's return and its callback both count down, and whichever is later continues the
      // loop.
      int[] awaited = {2};
      step.accept(
          items.next(),
          () -> {
            if (--awaited[0] == 0) {
              inTurn(items, step, then);
            }
          });
      if (--awaited[0] > 0) {
        return;
      }
    }
    then.run();
  }

  private static Links linksOrNone(byte[] reply) {
    return ReplyScan.isError(reply, 0) ? new Links() : decode(reply);
  }

  private static Links decode(byte[] reply) {
    return Links.decode(ReplyScan.content(reply, 0));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
