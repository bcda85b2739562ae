package io.pontoon.router.script;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptCache;
import io.pontoon.common.script.ScriptException;
import io.pontoon.common.script.ScriptFunction;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The scripts and functions of the cluster, as one loop has cached them. Sources of scripts are
 * kept by the group with the lowest number, libraries in the {@link CatalogKey}.
 *
 * <p>The cache counts only under a {@link CatalogLease}, and whoever changes the key answers only
 * when all leases have run out. So after FUNCTION LOAD REPLACE or SCRIPT FLUSH no router begins the
 * old code, and a call costs no round trip.
 */
public final class ScriptCatalog {
  private static final long CACHE_BYTES = 16 << 20;
  private static final byte[] KEY = CatalogKey.name();
  private static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";

  private final CommandTable table;
  private final CompoundCommand compound;
  private final TransactionLoop loop;
  private final RetryDriver<PlannedTransaction> planned;
  private final ScriptCache cache = new ScriptCache(CACHE_BYTES);
  private final PrivateScripts privateScripts;
  private final CatalogLease lease;

  public ScriptCatalog(
      CommandTable table, TransactionLoop loop, RetryDriver<PlannedTransaction> planned) {
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.loop = loop;
    this.planned = planned;
    this.privateScripts = new PrivateScripts(loop, this::askByKey);
    this.lease = new CatalogLease(loop, this::askByKey, cache::clear);
  }

  /** Whether the row is EVAL, FCALL or one of their forms. */
  public static boolean isInvocation(CommandSpec spec) {
    return spec.has(CommandSpec.Flag.NO_MANDATORY_KEYS);
  }

  /** Whether the row keeps its place in a MULTI block, although the router may execute it. */
  public static boolean isPlanned(CommandSpec spec) {
    return isInvocation(spec) || spec.has(Trait.SEARCH);
  }

  private static boolean isFunction(CommandSpec spec) {
    return spec.has(Trait.CALLS_FUNCTION);
  }

  private static boolean isBySha1(CommandSpec spec) {
    return spec.has(Trait.BY_SHA1);
  }

  /** What such a command runs, if that is known at once and may run; else null. */
  public Invocation cached(ScriptOwner owner, CommandSpec spec, Args args) {
    Script script;
    if (isFunction(spec)) {
      script = hasLease() ? lease.libraries().of(args.text(0)) : null;
    } else {
      String sha1 = isBySha1(spec) ? args.text(0) : Script.sha1(args.bytes(0));
      boolean hasOwn = hasOwnScripts(owner);
      script = hasOwn ? privateScripts.cached(owner, sha1) : null;
      if (script == null && (!hasOwn || isBySha1(spec)) && hasLease()) {
        script = cache.get(sha1);
      }
    }
    return script == null || refusal(script, spec, args) != null
        ? null
        : invocation(script, spec, args);
  }

  /** Finds what such a command runs, or Redis's error. {@code args} are kept. */
  public void resolve(
      ScriptOwner owner,
      CommandSpec spec,
      Args args,
      Consumer<Invocation> then,
      Consumer<String> failed) {
    Consumer<Script> found =
        script -> {
          String error =
              script != null
                  ? refusal(script, spec, args)
                  : isFunction(spec) ? "ERR Function not found" : NO_SCRIPT;
          if (error == null) {
            then.accept(invocation(script, spec, args));
          } else {
            failed.accept(error);
          }
        };
    String numkeys = Invocation.numkeysError(args, 1, false);
    if (isFunction(spec)) {
      lease.use();
      libraries(all -> found.accept(all.of(args.text(0))), failed);
    } else if (isBySha1(spec) && args.length(0) != 40) {
      failed.accept(NO_SCRIPT);
    } else if (numkeys != null) {
      failed.accept(numkeys);
    } else if (isBySha1(spec)) {
      findCallable(owner, args.text(0), found);
    } else {
      add(owner, args.bytes(0), false, found, failed);
    }
  }

  /** What the scripts of a transaction run, if all are {@link #cached}; else null. */
  public List<Invocation> cachedIn(ScriptOwner owner, Args exec) {
    List<Invocation> scripts = new ArrayList<>();
    for (int i = compound.firstCommand(exec); i < exec.count(); i++) {
      CommandSpec spec = compound.command(exec, i);
      if (isInvocation(spec)) {
        Invocation script = cached(owner, spec, CompoundCommand.held(exec, i));
        if (script == null) {
          return null;
        }
        scripts.add(script);
      }
    }
    return scripts;
  }

  /**
   * Finds what the scripts of a transaction run. If one has an error, {@code failed} runs instead:
   * planning the transaction puts that error in its place. {@code exec} is kept.
   */
  public void resolveIn(
      ScriptOwner owner, Args exec, Consumer<List<Invocation>> then, Runnable failed) {
    int first = compound.firstCommand(exec);
    int[] places =
        IntStream.range(first, exec.count())
            .filter(i -> isInvocation(compound.command(exec, i)))
            .toArray();
    Invocation[] scripts = new Invocation[places.length];
    Runnable found =
        new Countdown(
            places.length + 1,
            () -> {
              if (Arrays.asList(scripts).contains(null)) {
                failed.run();
              } else {
                then.accept(List.of(scripts));
              }
            });
    for (int i = 0; i < places.length; i++) {
      int index = i;
      resolve(
          owner,
          compound.command(exec, places[i]),
          CompoundCommand.held(exec, places[i]),
          script -> {
            scripts[index] = script;
            found.run();
          },
          error -> found.run());
    }
    found.run();
  }

  private static ScriptFunction function(Script script, Args args) {
    return script.function(script.isLibrary() ? args.text(0) : "");
  }

  private static String refusal(Script script, CommandSpec spec, Args args) {
    ScriptFunction function = function(script, args);
    String numkeys = Invocation.numkeysError(args, 1, isFunction(spec));
    boolean writes = function.hasFlags() && !Invocation.hasNoWrites(function);
    return numkeys == null && writes && spec.has(CommandSpec.Flag.READONLY)
        ? "ERR Can not execute a script with write flag using *_ro command."
        : numkeys;
  }

  private static Invocation invocation(Script script, CommandSpec spec, Args args) {
    return Invocation.of(
        script, function(script, args), args, 1, spec.has(CommandSpec.Flag.READONLY));
  }

  /** Older routers would not find the scripts that a private keyspace keeps for itself. */
  private boolean hasOwnScripts(ScriptOwner owner) {
    return owner.isPrivate()
        && loop.clusterClient().table().map().version() >= ClusterVersion.TENANT_ISOLATION;
  }

  /** Every user can call the common keyspace's scripts by their SHA1, as it can call functions. */
  private void findCallable(ScriptOwner owner, String name, Consumer<Script> then) {
    if (!hasOwnScripts(owner)) {
      findCommon(name, then);
      return;
    }
    privateScripts.find(
        owner,
        name,
        own -> {
          if (own != null) {
            then.accept(own);
          } else {
            findCommon(name, then);
          }
        });
  }

  /**
   * Finds a script; null when there is none or nobody tells, since clients then send the source.
   */
  void find(ScriptOwner owner, String name, Consumer<Script> then) {
    if (hasOwnScripts(owner)) {
      privateScripts.find(owner, name, then);
    } else {
      findCommon(name, then);
    }
  }

  private void findCommon(String name, Consumer<Script> then) {
    String sha1 = name.toLowerCase(Locale.ROOT);
    withScripts(() -> {
      Script script = cache.get(sha1);
      if (script != null) {
        then.accept(script);
        return;
      }
      long flushes = lease.libraries().flushes();
      ask(
          home(),
          table.internal("script_source"),
          List.of(bytes(sha1)),
          reply ->
              then.accept(
                  ReplyScan.isNil(reply, 0)
                      ? null
                      : compileStored(ReplyScan.content(reply, 0), flushes)),
          error -> then.accept(null));
    });
  }

  /**
   * Null for the source of a library, which a group keeps in the same place. The script is not
   * cached if the loop has learned of a flush since it asked, because no later one may remove it.
   */
  private Script compileStored(byte[] source, long flushesWhenAsked) {
    try {
      Script script = Script.compile(source);
      return lease.libraries().flushes() == flushesWhenAsked ? cache.add(script) : script;
    } catch (ScriptException library) {
      return null;
    }
  }

  /**
   * Compiles a script and makes it known to all routers.
   *
   * @param isLoad for SCRIPT LOAD, which fails if the source cannot be stored; EVAL goes on then
   */
  public void add(
      ScriptOwner owner,
      byte[] source,
      boolean isLoad,
      Consumer<Script> then,
      Consumer<String> failed) {
    if (hasOwnScripts(owner)) {
      privateScripts.add(owner, source, isLoad, then, failed);
      return;
    }
    withScripts(() -> {
      Script known = cache.get(Script.sha1(source));
      Script script;
      try {
        script = known != null ? known : cache.add(Script.compile(source));
      } catch (ScriptException wrong) {
        failed.accept(wrong.getMessage());
        return;
      }
      if (!isLoad && known != null) {
        then.accept(script);
        return;
      }
      boolean awaits = isLoad || hasLeader(home());
      Runnable stored = awaits ? () -> then.accept(script) : () -> {};
      ask(
          home(),
          table.internal("store_script"),
          List.of(source, bytes(isLoad ? "1" : "0")),
          reply -> stored.run(),
          isLoad ? failed : error -> stored.run());
      if (!awaits) {
        then.accept(script);
      }
    });
  }

  /** How many scripts this loop has compiled. Any thread. */
  public long cachedScripts() {
    return cache.size();
  }

  /** Passes on the fields of INFO about functions; none if the libraries cannot be read. */
  public void describeFunctions(Consumer<Map<String, Object>> then) {
    libraries(
        current ->
            then.accept(
                new TreeMap<>(
                    Map.of(
                        "number_of_functions",
                        current.all().stream().mapToInt(each -> each.functions().size()).sum(),
                        "number_of_libraries",
                        current.all().size()))),
        _ -> then.accept(Map.of()));
  }

  /** SCRIPT FLUSH. */
  void flush(ScriptOwner owner, Submitter session, Runnable then, Consumer<String> failed) {
    if (owner.isPrivate()) {
      privateScripts.flush(owner, then, failed);
      return;
    }
    cache.clear();
    ask(
        home(),
        table.internal("flush_scripts"),
        List.of(),
        reply -> change(session, Libraries::scriptsFlushed, then, failed),
        failed);
  }

  /** The libraries as they are now. */
  void libraries(Consumer<Libraries> then, Consumer<String> failed) {
    lease.whenValid(() -> then.accept(lease.libraries()), failed);
  }

  /** Whether this very library is loaded, and has been for so long that all routers know it. */
  boolean isSettled(Script library) {
    return lease.isSettled()
        && lease.libraries().all().stream().anyMatch(each -> each.sha1().equals(library.sha1()));
  }

  /** Changes the libraries in a transaction; {@code change} may throw a {@link ScriptException}. */
  void change(
      Submitter session, UnaryOperator<Libraries> change, Runnable then, Consumer<String> failed) {
    CommandSpec get = table.find("get");
    Args key = Args.of(List.of(KEY));
    Libraries[] written = new Libraries[1];
    Procedure update =
        (planner, result) ->
            planner.call(
                get,
                0,
                key,
                true,
                reply -> {
                  byte[] next;
                  try {
                    Libraries old = lease.libraries().decode(ReplyScan.content(reply, 0));
                    written[0] = change.apply(old).with(lease.termsAfter(old));
                    next = written[0].encode();
                  } catch (ScriptException refused) {
                    planner.cancel(refused.getMessage());
                    return;
                  }
                  int flags =
                      next.length > Math.max(CatalogKey.HEADER, ReplyScan.content(reply, 0).length)
                          ? 0
                          : CommandCodec.ALLOW_OOM;
                  planner.call(
                      table.find("set"), flags, Args.of(List.of(KEY, next)), false, result);
                });
    planned.run(
        new PlannedTransaction(
            session,
            get,
            key,
            update,
            new Answer(reply -> lease.awaitExpiry(written[0], then), failed)));
  }

  /** A SHA1 always stands for the same code, so scripts go on where no lease is to be had. */
  private void withScripts(Runnable then) {
    if (lease.hasLeader()) {
      lease.whenValid(then, error -> then.run());
    } else {
      then.run();
    }
  }

  private boolean hasLease() {
    lease.use();
    return lease.isValid();
  }

  private int home() {
    return loop.clusterClient().table().groups()[0];
  }

  private boolean hasLeader(int group) {
    return loop.clusterClient().leader(group) != 0;
  }

  private void askByKey(
      String command, List<byte[]> words, Consumer<byte[]> then, Consumer<String> failed) {
    ask(
        loop.clusterClient().table().groupOf(words.getFirst()),
        table.find(command),
        words,
        reply -> then.accept(reply[0] == '$' ? ReplyScan.content(reply, 0) : reply),
        failed);
  }

  private void ask(
      int group,
      CommandSpec spec,
      List<byte[]> words,
      Consumer<byte[]> then,
      Consumer<String> failed) {
    Args args = Args.of(words);
    GroupLink link = loop.clusterClient().link(group);
    // Only keyless commands come back so, behind another one whose slot has moved.
    Runnable again = () -> ask(home(), spec, words, then, failed);
    if (CommandCodec.sizeBound(args) > ClientBatch.COMMAND_MAX) {
      failed.accept("ERR a script or function library may take at most 16 MiB; not executed");
    } else if (link == null
        || !link.add(
            spec.id(),
            0,
            spec.isWrite(),
            new ClientReads(),
            args,
            new Answer(then, failed, again),
            loop.now())) {
      failed.accept(Failure.busy(group).text());
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private record Answer(Consumer<byte[]> then, Consumer<String> failed, Runnable moved)
      implements ReplySink {
    Answer(Consumer<byte[]> then, Consumer<String> failed) {
      this(then, failed, () -> failed.accept("TRYAGAIN slots are migrating; not executed"));
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
      } else {
        then.accept(Arrays.copyOfRange(from, offset, offset + length));
      }
    }

    @Override
    public void onError(Failure failure) {
      failed.accept(failure.text());
    }

    @Override
    public void onMoved() {
      moved.run();
    }
  }
}
