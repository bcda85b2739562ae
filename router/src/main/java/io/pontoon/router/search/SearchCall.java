package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.QuerySettings;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One running FT command. Its handler starts on the loop's copy of the catalog. No reply is sent
 * before that copy is confirmed, and the handler runs again if it was out of date.
 */
@NullMarked
public final class SearchCall {
  /** The error of commands that change an index. Redis OM for Node.js compares the whole text. */
  public static final String UNKNOWN_INDEX = "Unknown Index name";

  static final String NO_SUCH_INDEX = ": no such index";

  static final String TIMED_OUT =
      "Timeout limit was reached: narrow the query, or give it a longer TIMEOUT";

  private static final String DENIED =
      "NOPERM User does not have the required permissions to query the index";

  private static final long TIMEOUT_MILLIS_MAX = 3_600_000;
  private static final int UNRESERVED_MAX = 64 << 10;
  private static final int HEAP_OF_WORD = 100;
  private static final int RESULT_BYTES_MAX = 512 << 20;

  private final SearchContext context;
  private final SearchPort port;
  private final Caller caller;
  private final CommandSpec spec;
  private final Args args;
  private final SearchCommand handler;
  private final Consumer<byte[]> done;
  private final List<Runnable> atEnd = new ArrayList<>(0);
  private long began;
  private SearchCatalog catalog;
  private String keyspace;

  /** Whether {@link #catalog} was current at some time since the command began. */
  private boolean isConfirmed;

  private long timeoutNanos;
  private long warnAfterNanos;
  private boolean hasGeneratedQueries;

  /** A group that was unavailable for a while, and so is to blame for a timeout; 0 for none. */
  private int lateGroup;

  /** Whether a part of the command has been executed and cannot be undone. */
  private boolean hasWritten;

  /**
   * @param args are kept without copying, so they must not change
   * @param done receives the reply
   */
  public SearchCall(
      SearchContext context,
      SearchPort port,
      Caller caller,
      CommandSpec spec,
      Args args,
      SearchCommand handler,
      Consumer<byte[]> done) {
    this.context = context;
    this.port = port;
    this.caller = caller;
    this.keyspace = caller.permissions().keyspace();
    this.spec = spec;
    this.args = args;
    this.handler = handler;
    this.done =
        reply -> {
          release();
          done.accept(reply);
        };
    this.began = context.loop.now();
    this.catalog = context.catalog.current();
  }

  public void start() {
    port.onGiveUp(this::release);
    if (isInTransaction()) {
      readCatalog(); // the transaction may have changed the catalog
    } else {
      runHandler();
    }
  }

  /** Adds an action to run when this run of the handler has ended, for whatever reason. */
  public void atEnd(Runnable action) {
    atEnd.add(action);
  }

  private void release() {
    atEnd.forEach(Runnable::run);
    atEnd.clear();
  }

  /** Monotonic nanoseconds. */
  public long now() {
    return context.loop.now();
  }

  private void runHandler() {
    release();
    if (reserveRequest()) {
      guarded(() -> handler.run(this));
    }
  }

  /**
   * Reserves heap for the parsed query, which is far larger than its text and is held until the
   * reply. Fails the command if there is no room.
   */
  private boolean reserveRequest() {
    long copies = (long) LargeLimits.COPIES * CommandCodec.sizeBound(args);
    long bytes =
        copies
            + (long) HEAP_OF_WORD * args.count()
            + (args.count() > 1 ? Query.heapBytes(args.length(1)) : 0);
    if (bytes <= UNRESERVED_MAX) {
      return true;
    }
    LargeLimits large = context.loop.clusterClient().large();
    if (!large.take(bytes)) {
      fail(large.refusal(bytes));
      return false;
    }
    atEnd(() -> large.giveBack(bytes));
    return true;
  }

  private void guarded(Runnable work) {
    try {
      port.timing().execute(work);
    } catch (SearchException refused) {
      RespWriter out = writer();
      out.error(context.reply(refused));
      reply(out);
    }
  }

  /** The command's arguments, one character for each byte. */
  public List<String> words() {
    return Words.of(args, 0);
  }

  public Caller caller() {
    return caller;
  }

  /** An empty writer in the client's protocol. */
  public RespWriter writer() {
    return new RespWriter(256).protocol(caller.resp3());
  }

  /** The bound on what the command may collect in the router. */
  public int bytesMax() {
    return (int) Math.min(RESULT_BYTES_MAX, Runtime.getRuntime().maxMemory() / 16);
  }

  /** Whether a query probably has one partial result. */
  public boolean expectsOneResult() {
    ClusterClient cluster = context.loop.clusterClient();
    return GroupSlots.byLane(context.allSlots(cluster.table()), cluster, port).size() == 1;
  }

  public boolean isInTransaction() {
    return port.transaction() != QueryStep.NO_TRANSACTION;
  }

  /** Adds the settings and the rules that groups must follow to the words of a query. */
  List<String> withSettings(List<String> words) {
    if (!context.hasFeatures()) {
      return words;
    }
    return context.repliesAsRedis7() && !hasGeneratedQueries
        ? QuerySettings.addForRedis7(words, catalog.settings())
        : QuerySettings.addTo(words, catalog.settings(), isStrict());
  }

  /** See {@link QuerySettings#isStrict}. */
  boolean isStrict() {
    return !hasGeneratedQueries && context.announcesRedis8();
  }

  /**
   * Declares that the command has validated its own arguments, and generates queries from them that
   * must be parsed with the lenient rules.
   */
  void generatesQueries() {
    hasGeneratedQueries = true;
  }

  /** Adds Redis's warning if the query has outlasted its TIMEOUT; its result is still complete. */
  List<String> withTimeoutWarning(List<String> warnings) {
    return warnAfterNanos > 0 && now() - began > warnAfterNanos
        ? Stream.concat(Stream.of("Timeout limit was reached"), warnings.stream()).toList()
        : warnings;
  }

  public int defaultDialect() {
    return SearchSetting.DEFAULT_DIALECT.number(catalog.settings());
  }

  /**
   * Sets the total time that queries may take, in place of {@code router.deadline}; 0 for the
   * default.
   */
  public void timeout(long millis) {
    long chosen = millis > 0 ? millis : SearchSetting.TIMEOUT.number(catalog.settings());
    timeoutNanos = Math.min(chosen, TIMEOUT_MILLIS_MAX) * 1_000_000;
    if (hasTimeout() && !context.setting(SearchSetting.ON_TIMEOUT, catalog).equals("fail")) {
      // Unless ON_TIMEOUT is "fail", the client wants rows instead of an error. Results are never
      // partial, so the query continues past its timeout and adds a warning.
      warnAfterNanos = timeoutNanos;
      timeoutNanos = Math.max(timeoutNanos, context.loop.clusterClient().deadline());
    }
  }

  /** The index that a query names; throws if there is none, or the user may not read its keys. */
  public KnownIndex index(String name) {
    return index(catalog, name, name + NO_SUCH_INDEX);
  }

  /**
   * Like {@link #index}, for the commands that return rows. Libraries look for the error text of
   * Redis 7 or of Redis 8, so the error has both.
   */
  KnownIndex searchedIndex(String name) {
    String start = context.announcesRedis8() ? "No such index " : "";
    return index(catalog, name, start + name + NO_SUCH_INDEX);
  }

  /** Like {@link #index}, for the commands that describe an index. */
  KnownIndex describedIndex(String name) {
    String end = context.announcesRedis8() ? " " + name + NO_SUCH_INDEX : "";
    return index(catalog, name, UNKNOWN_INDEX + end);
  }

  KnownIndex index(SearchCatalog in, String name, String missing) {
    String local = enter(name);
    IndexEntry entry = caller.database() == 0 ? in.find(keyspace, local) : null;
    if (entry == null) {
      checkMayLearnOfAbsence();
      throw new SearchException(missing);
    }
    IndexDefinition definition = context.catalog.definition(entry);
    checkAccess(definition, false);
    KnownIndex index = new KnownIndex(entry, definition);
    context.temporary.onUse(in, index);
    return index;
  }

  /**
   * Determines the {@link #keyspace} to which an index name refers, and returns the name without
   * that keyspace's prefix. Users of the common keyspace address a private index as they address a
   * private key: with the keyspace's prefix.
   */
  String enter(String name) {
    keyspace = caller.permissions().keyspace();
    int from = PrefixRules.PRIVATE_KEYSPACE.length();
    int end = name.indexOf(':', from);
    if (!keyspace.isEmpty() || !name.startsWith(PrefixRules.PRIVATE_KEYSPACE) || end <= from) {
      return name;
    }
    keyspace = name.substring(from, end);
    return name.substring(end + 1);
  }

  void checkAccess(IndexDefinition definition, boolean writes) {
    if (!covers(keyspace, definition.prefixes(), writes)) {
      throw new SearchException(DENIED);
    }
  }

  /**
   * Called for an index name that does not exist. If the name is in a private keyspace that the
   * user may not read, throws the same permission error as for an existing index, so that names
   * cannot be probed.
   */
  void checkMayLearnOfAbsence() {
    if (!keyspace.equals(caller.permissions().keyspace())
        && !covers(keyspace, List.of(""), false)) {
      throw new SearchException(DENIED);
    }
  }

  /** Whether the user may know of this index, that is, whether it may read all its keys. */
  boolean sees(IndexEntry index) {
    String own = caller.permissions().keyspace();
    return caller.permissions().isUnrestricted()
        || ((own.isEmpty() || own.equals(index.keyspace()))
            && covers(index.keyspace(), context.catalog.definition(index).prefixes(), false));
  }

  private boolean covers(String inKeyspace, List<String> prefixes, boolean writes) {
    String outer =
        inKeyspace.equals(caller.permissions().keyspace())
            ? ""
            : PrefixRules.PRIVATE_KEYSPACE + inKeyspace + ":";
    return caller
        .permissions()
        .coversPrefixes(spec, args, prefixes.stream().map(each -> outer + each).toList(), writes);
  }

  /**
   * Runs a query on all slots. {@code then} takes the partial results, each slot in exactly one; a
   * failure ends the command instead.
   *
   * @param extra bytes that are sent to the groups in addition to the words
   */
  public void scatter(
      KnownIndex index,
      QueryKind kind,
      List<String> words,
      byte[] extra,
      Consumer<List<byte[]>> then) {
    SlotQuery query = new SlotQuery(this, index.entry(), kind, words, extra, then);
    atEnd(query::release);
    if (kind == QueryKind.CHECK) {
      query.start();
    } else {
      port.beforeQuery(query::start);
    }
  }

  /** Lets the loop do other work, then continues unless the client has left. */
  public void later(Runnable then) {
    later(0, then);
  }

  /** Repeats a slice of work until it returns true, yielding in between, and then continues. */
  void inSlices(BooleanSupplier slice, Runnable then) {
    if (slice.getAsBoolean()) {
      then.run();
    } else if (isOverdue()) {
      fail(TIMED_OUT);
    } else {
      later(() -> inSlices(slice, then));
    }
  }

  void later(long nanos, Runnable then) {
    port.later(nanos, () -> guarded(port.isOver() ? this::abandon : then));
  }

  /**
   * Runs {@code then} once the loop's copy of the catalog is confirmed to be current. A handler
   * calls this before a step that must not be repeated.
   */
  public void whenConfirmed(Runnable then) {
    if (isConfirmed) {
      guarded(then);
      return;
    }
    execute(
        "getrange",
        revisionRange(),
        reply -> {
          isConfirmed = SearchKey.revision(bulk(reply)) == catalog.revision();
          if (isConfirmed) {
            then.run();
          } else {
            readCatalog();
          }
        });
  }

  public void reply(RespWriter out) {
    whenConfirmed(() -> done.accept(out.toBytes()));
  }

  void replyOk() {
    RespWriter out = writer();
    out.ok();
    reply(out);
  }

  /** Ends the command with an error that does not depend on the catalog. */
  public void fail(String error) {
    RespWriter out = writer();
    boolean isPartly = hasWritten && !Failure.of(error).isIndeterminate();
    out.error(
        isPartly
            ? "INDETERMINATE only some documents were deleted; repeat the command: " + error
            : error);
    done.accept(out.toBytes());
  }

  /** Ends a command whose reply nobody reads. */
  void abandon() {
    fail("ERR the query was stopped, because its client has closed the connection");
  }

  private void readCatalog() {
    readCatalog(this::runHandler);
  }

  private void readCatalog(Runnable then) {
    CatalogRead.run(
        context.catalog.expectedBy(port.transaction()),
        this::execute,
        current -> {
          catalog = current;
          isConfirmed = true;
          if (!isInTransaction()) {
            context.catalog.adopt(catalog);
          }
          then.run();
        },
        () -> {
          if (isInTransaction()) {
            port.retryTransaction(CatalogRead.UNREADABLE);
          } else {
            fail(CatalogRead.UNREADABLE.text());
          }
        });
  }

  /** Executes a command whose keys are in one group; an error ends the call. */
  void execute(String command, Args its, Consumer<byte[]> then) {
    long sent = context.loop.now();
    port.call(
        context.table.find(command),
        its,
        reply -> {
          answered(
              context.loop.clusterClient().table().groupOf(its.bytes(0)),
              context.loop.now() - sent);
          unlessError(reply, () -> then.accept(reply));
        });
  }

  private void unlessError(byte[] reply, Runnable then) {
    if (ReplyScan.isError(reply, 0)) {
      fail(Failure.ofReply(reply, 0).text());
    } else {
      guarded(then);
    }
  }

  /** Changes the catalog in a transaction, and replies OK. {@code change} may throw. */
  void change(UnaryOperator<SearchCatalog> change) {
    change(change, () -> {});
  }

  /** Changes the catalog, with an action that runs once the change is committed. */
  void change(UnaryOperator<SearchCatalog> change, Runnable committed) {
    change(change, committed, this::replyOk);
  }

  /** Changes the catalog, with a reply other than OK. */
  void change(UnaryOperator<SearchCatalog> change, Runnable committed, Runnable replying) {
    CatalogChange.run(
        context,
        port,
        before ->
            CatalogShare.checked(before, change.apply(before), caller.permissions().keyspace()),
        reply -> {
          isConfirmed = true;
          unlessError(
              reply,
              () -> {
                port.afterCommit(committed);
                replying.run();
              });
        });
  }

  /**
   * Records that an index has had its first backfill. {@code then} receives whether later queries
   * are now guaranteed never to return partial results.
   */
  void markBackfilled(IndexEntry index, Consumer<Boolean> then) {
    boolean isOld = context.unixMillis() > index.partialUntil();
    if (index.partialUntil() == 0 || isInTransaction()) {
      then.accept(true);
    } else {
      CatalogChange.markBackfilled(
          context, port, index.id(), isMarked -> guarded(() -> then.accept(isMarked || isOld)));
    }
  }

  void onAnswered(IndexEntry index, QueryKind kind, boolean isPartial, Runnable then) {
    if (kind != QueryKind.CHECK) {
      isConfirmed = true;
      if (kind != QueryKind.INFO && !isPartial) {
        markBackfilled(index, isMarked -> {});
      }
    }
    guarded(then);
  }

  /** Called when the command has deleted documents. That progress restarts its deadline. */
  void onWritten() {
    hasWritten = !isInTransaction();
    release();
    began = context.loop.now();
  }

  /** Restarts the deadline, because the time so far was not spent on the query's own result. */
  void restartDeadline() {
    began = context.loop.now();
  }

  /**
   * Another client has changed the catalog, so the query begins again. The lost time does not count
   * against the router's deadline.
   */
  void onStale() {
    readCatalog(() -> {
      if (!hasTimeout()) {
        restartDeadline();
        lateGroup = 0;
      }
      runHandler();
    });
  }

  void onOutdated(int group) {
    if (!isInTransaction()) {
      context.catalog.refresh(group);
    }
  }

  /** Records how long a group has taken for one step. */
  void answered(int group, long nanos) {
    if (nanos > context.loop.clusterClient().deadline() / 5) {
      lateGroup = group;
    }
  }

  int lateGroup() {
    return lateGroup;
  }

  boolean hasTimeout() {
    return timeoutNanos > 0;
  }

  private long timeLimit() {
    return hasTimeout() ? timeoutNanos : context.loop.clusterClient().deadline();
  }

  /** A copy between groups extends the time, unless the client wants to fail at its TIMEOUT. */
  boolean isOverdue() {
    long end = began + timeLimit();
    boolean failsAtTimeout = hasTimeout() && warnAfterNanos == 0;
    return now() > (failsAtTimeout ? end : context.loop.clusterClient().copies().extend(end));
  }

  boolean isConfirmed() {
    return isConfirmed;
  }

  long revision() {
    return catalog.revision();
  }

  SearchCatalog catalog() {
    return catalog;
  }

  String keyspace() {
    return keyspace;
  }

  SearchContext context() {
    return context;
  }

  SearchPort port() {
    return port;
  }

  /** The arguments of the GETRANGE that reads the catalog's revision. */
  static Args revisionRange() {
    return keyAnd(bytes("0"), bytes(Integer.toString(Long.BYTES - 1)));
  }

  static Args keyAnd(byte[]... more) {
    List<byte[]> words = new ArrayList<>(List.of(more));
    words.addFirst(SearchKey.name());
    return Args.of(words);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The content of a bulk string; empty for nil. */
  static byte[] bulk(byte[] reply) {
    return ReplyScan.isNil(reply, 0)
        ? new byte[0]
        : Arrays.copyOfRange(reply, ReplyScan.afterLine(reply, 0), reply.length - 2);
  }
}
