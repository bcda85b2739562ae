package io.pontoon.ops.transfer.index;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.DefinitionInfo;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Creates search indexes in Pontoon, and reports those that Pontoon refuses. */
@NullMarked
public final class IndexWriter {
  /** In a canonical definition, the prefixes follow the name, ON, the type, PREFIX and a count. */
  private static final int PREFIXES_AT = 5;

  private final Pipeline to;
  private final TransferReport report;
  private final boolean replaces;
  private final boolean skipsUnsupported;

  /** If {@code replaces} is true, an existing index with the same name is dropped. */
  public IndexWriter(
      Pipeline to, TransferReport report, boolean replaces, boolean skipsUnsupported) {
    this.to = to;
    this.report = report;
    this.replaces = replaces;
    this.skipsUnsupported = skipsUnsupported;
  }

  /** Creates the indexes from the value of a dump's field {@link RdbWriter#SEARCH_CATALOG}. */
  public void restore(String encoded) {
    SearchCatalog catalog = decode(encoded);
    to.select(0);
    for (IndexEntry index : catalog.indexes()) {
      List<String> words = definition(index);
      create(words, index.aliases().stream().map(index::qualified).toList(), true);
    }
    catalog.lists().forEach(list -> addWords(WordListCommands.of(list)));
    catalog.settings().forEach(this::restoreOption);
  }

  /**
   * The commands that create a catalog's indexes, aliases, synonyms and dictionaries.
   *
   * @param isForPontoon other servers have no private keyspaces, so their indexes need the prefixes
   *     of the stored names
   */
  public static List<List<String>> commands(SearchCatalog catalog, boolean isForPontoon) {
    List<List<String>> commands = new ArrayList<>();
    for (IndexEntry index : catalog.indexes()) {
      List<String> words = withScan(definition(index));
      if (!isForPontoon && !index.keyspace().isEmpty()) {
        int end = PREFIXES_AT + Integer.parseInt(words.get(PREFIXES_AT - 1));
        words.subList(PREFIXES_AT, end).replaceAll(index::qualified);
      }
      commands.add(Stream.concat(Stream.of("FT.CREATE"), words.stream()).toList());
      for (String alias : index.aliases()) {
        commands.add(List.of("FT.ALIASUPDATE", index.qualified(alias), words.getFirst()));
      }
    }
    catalog.lists().forEach(list -> commands.addAll(WordListCommands.of(list)));
    return commands;
  }

  /** The arguments of FT.CREATE. */
  private static List<String> definition(IndexEntry index) {
    List<String> words = new ArrayList<>(index.words());
    words.set(0, index.qualified(index.name()));
    return words;
  }

  private void restoreOption(String name, String value) {
    Optional<String> own = replaces ? Optional.empty() : chosenValue(name);
    if (own.isPresent() && !own.get().equals(value)) {
      report.note(
          "option not set: FT.CONFIG %s %s, because the cluster has set it to %s itself"
              .formatted(name, value, own.get()));
      return;
    }
    Reply reply = call("FT.CONFIG", List.of("SET", name, value));
    report.note(
        reply.isError()
            ? "FT.CONFIG SET " + name + " " + value + " was refused: " + reply.utf8()
            : "option set: FT.CONFIG " + name + " " + value);
  }

  /** The cluster's value of a search option, unless that is the default. */
  private Optional<String> chosenValue(String name) {
    List<Reply> found = call("FT.CONFIG", List.of("GET", name)).parts();
    if (found == null || found.isEmpty()) {
      return Optional.empty();
    }
    String current = found.getFirst().parts().getLast().utf8();
    boolean isRedis8 = !call("INFO", List.of("server")).utf8().contains("redis_version:7.");
    return Stream.of(SearchSetting.values())
        .filter(each -> each.name().equals(name) && !each.initial(isRedis8).equals(current))
        .map(_ -> current)
        .findFirst();
  }

  /** Creates a dictionary from the value of {@link SpellingDictionaries#ABOUT}. */
  public void addDictionary(String nameAndWords) {
    List<String> words = List.of(nameAndWords.split("\0", -1));
    addWords(WordListCommands.dictionary(words.getFirst(), words.subList(1, words.size())));
  }

  private static SearchCatalog decode(String encoded) {
    try {
      return SearchCatalog.decode(Base64.getDecoder().decode(encoded));
    } catch (IllegalArgumentException damaged) {
      throw new RdbException("the definitions of its search indexes are damaged");
    }
  }

  /**
   * The first name of an index or alias in a dump that the target cluster already uses for a
   * different index.
   *
   * @param info executes FT.INFO in that cluster
   */
  public static Optional<String> conflict(String encoded, Function<String, Reply> info) {
    for (IndexEntry index : decode(encoded).indexes()) {
      List<String> words = definition(index);
      Optional<String> taken =
          Stream.concat(Stream.of(index.name()), index.aliases().stream())
              .map(index::qualified)
              .filter(name -> {
                Reply existing = info.apply(name);
                return !existing.isError() && !isSame(withScan(words), existing);
              })
              .findFirst();
      if (taken.isPresent()) {
        return taken;
      }
    }
    return Optional.empty();
  }

  /**
   * Copies the indexes that a server lists.
   *
   * @param source executes a command on that server
   * @param failed the names that were reported already; new failures are added
   */
  public void copy(Function<String[], Reply> source, Set<String> failed) {
    Reply list = source.apply(new String[] {"FT._LIST"});
    if (list.isError() && !list.utf8().contains("unknown command") && failed.add("")) {
      report.note(
          "search indexes, if any, were not copied, because FT._LIST fails: " + list.utf8());
    }
    for (Reply listed : list.parts() == null ? List.<Reply>of() : list.parts()) {
      String name = Objects.requireNonNullElse(listed.text(), "");
      if (failed.contains(name)) {
        continue;
      }
      Reply reply = source.apply(new String[] {"FT.INFO", listed.utf8()});
      IndexInfo info = new IndexInfo(reply);
      if (reply.isError()) {
        report.unsupported(
            "search indexes, since the source answers FT.INFO with: " + reply.utf8(),
            listed.utf8(),
            skipsUnsupported);
      }
      if (reply.isError() || !create(info.words(name), info.aliases(), false)) {
        failed.add(name);
      } else {
        Reply synonyms = source.apply(new String[] {"FT.SYNDUMP", listed.utf8()});
        if (synonyms.isError()
            && !synonyms.utf8().matches("(?s).*(unknown command|cluster version).*")) {
          report.note(
              "the synonyms of "
                  + listed.utf8()
                  + ", if any, were not copied, because FT.SYNDUMP fails: "
                  + synonyms.utf8());
        }
        if (!addWords(WordListCommands.ofSynonymDump(name, synonyms))) {
          failed.add(name);
        }
      }
    }
  }

  /** Executes commands that add synonyms or words, up to the first that is refused. */
  private boolean addWords(List<List<String>> commands) {
    for (List<String> command : commands) {
      Reply reply = call(command.getFirst(), command.subList(1, command.size()));
      if (reply.isError()) {
        report.unsupported(
            "synonyms or dictionaries, since Pontoon answers: " + reply.utf8(),
            command.get(1),
            skipsUnsupported);
        return false;
      }
    }
    return true;
  }

  /**
   * Creates an index. {@code isExact} is true if {@code given} is the complete definition. It is
   * false for a definition that was rebuilt from FT.INFO, which omits some options.
   */
  private boolean create(List<String> given, List<String> aliases, boolean isExact) {
    String name = given.getFirst();
    List<String> words = withScan(given);
    Reply reply = call("FT.CREATE", words);
    if (reply.isError() && isAlreadyDone(reply)) {
      if (isSame(words, call("FT.INFO", List.of(name))) && !(isExact && replaces)) {
        reply = Reply.of('+', new byte[0]);
      } else if (replaces && !call("FT.DROP", List.of(name, "KEEPDOCS")).isError()) {
        reply = call("FT.CREATE", words);
      }
    }
    for (int i = 0; i < aliases.size() && !reply.isError(); i++) {
      reply = call("FT.ALIASUPDATE", List.of(aliases.get(i), name));
    }
    if (reply.isError()) {
      report.unsupported(
          "search indexes, since Pontoon answers: " + reply.utf8(), name, skipsUnsupported);
    }
    return !reply.isError();
  }

  /**
   * Returns the definition without SKIPINITIALSCAN, because keys may be imported before their index
   * is created.
   */
  private static List<String> withScan(List<String> words) {
    try {
      IndexDefinition definition = IndexDefinition.parse(words);
      if (!definition.has(IndexDefinition.Option.SKIPINITIALSCAN)) {
        return words;
      }
      List<String> canonical = new ArrayList<>(definition.words());
      for (int i = 1; i < canonical.size(); i++) {
        if (canonical.get(i).equals("SKIPINITIALSCAN") && isOption(canonical, i)) {
          canonical.remove(i);
          break;
        }
      }
      return canonical;
    } catch (SearchException refused) {
      return words; // Pontoon's error will be reported
    }
  }

  /**
   * Whether the word at this position is an option, and not a prefix, a stop word or a field's
   * name.
   */
  private static boolean isOption(List<String> words, int position) {
    List<String> without = new ArrayList<>(words);
    without.remove(position);
    try {
      return !IndexDefinition.parse(without).has(IndexDefinition.Option.SKIPINITIALSCAN);
    } catch (SearchException refused) {
      return false;
    }
  }

  /** Whether Pontoon's index of this name has the same definition, as far as FT.INFO tells. */
  public static boolean isSame(List<String> words, Reply info) {
    String name = words.getFirst();
    try {
      RespWriter described = new RespWriter(256);
      RespWriter ours = new RespWriter(256);
      DefinitionInfo.write(IndexDefinition.parse(words), described);
      DefinitionInfo.write(IndexDefinition.parse(new IndexInfo(info).words(name)), ours);
      return Arrays.equals(described.toBytes(), ours.toBytes());
    } catch (SearchException refused) {
      return false;
    }
  }

  /** Whether an error only says that the change to an index definition has already been made. */
  public static boolean isAlreadyDone(Reply reply) {
    return reply
        .utf8()
        .matches(
            "(?s)(Index|Alias) already exists|Alias does not exist|Unknown Index name|Duplicate"
                + " field in schema.*");
  }

  private Reply call(String command, List<String> arguments) {
    List<byte[]> words = new ArrayList<>();
    Stream.concat(Stream.of(command), arguments.stream())
        .forEach(word -> words.add(word.getBytes(StandardCharsets.ISO_8859_1)));
    return to.insist(words, true);
  }
}
