package io.pontoon.common.command;

import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.common.command.CommandSpec.Combine;
import io.pontoon.common.command.CommandSpec.Docs;
import io.pontoon.common.command.CommandSpec.Flag;
import io.pontoon.common.command.CommandSpec.KeySpec;
import io.pontoon.common.command.CommandSpec.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Reads the rows of {@code commands.json} and refuses whatever is not a sound row, naming it. */
final class CommandRows {
  private static final Set<String> FIELDS =
      Set.of(
          "id",
          "name",
          "arity",
          "flags",
          "acl",
          "tips",
          "keys",
          "route",
          "combine",
          "across",
          "traits",
          "event",
          "counts",
          "mirror",
          "group",
          "since",
          "deprecatedSince",
          "replacedBy",
          "systemCommand",
          "complexity",
          "summary",
          "arguments",
          "clusterVersion",
          "subcommands");
  private static final Set<String> KEY_FIELDS =
      Set.of("first", "unknown", "keyword", "numkeys", "last", "step", "share", "flags", "note");
  private static final Set<String> KEY_FLAGS =
      Set.of(
          "RW",
          "RO",
          "OW",
          "RM",
          "access",
          "update",
          "insert",
          "delete",
          "variable_flags",
          "not_key");
  private static final Set<String> ARGUMENT_FIELDS =
      Set.of("name", "type", "token", "since", "key", "flags", "arguments");
  private static final Set<String> ARGUMENT_FLAGS =
      Set.of("optional", "multiple", "multiple_token");
  private static final Set<String> ARGUMENT_TYPES =
      Set.of(
          "string",
          "integer",
          "double",
          "key",
          "pattern",
          "unix-time",
          "pure-token",
          "oneof",
          "block");
  private static final Set<String> CATEGORIES = Set.copyOf(CommandTable.ACL_CATEGORIES);

  private CommandRows() {}

  static List<CommandSpec> read(String json) {
    Object root =
        new GsonBuilder()
            .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
            .create()
            .fromJson(json, Object.class);
    List<CommandSpec> commands = new ArrayList<>();
    for (Object row : list(root, "the file")) {
      commands.add(command(map(row, "a row"), null, 0));
    }
    return commands;
  }

  private static CommandSpec command(Map<?, ?> row, String container, long inherited) {
    String name = text(row, "name", "a row");
    String where = "command '" + name + "'";
    onlyFields(row, FIELDS, where);
    check(
        name.equals(name.toLowerCase(Locale.ROOT)) && !name.isEmpty(),
        where,
        "its name must be lower case");
    int bar = name.indexOf('|');
    check(
        container == null ? bar < 0 : name.startsWith(container + "|"),
        where,
        "only a subcommand's name begins with its container's and '|'");
    int id = number(row, "id", where);
    check(id > 0, where, "its id must be positive");
    int arity = number(row, "arity", where);
    check(arity != 0, where, "its arity must not be 0");
    List<KeySpec> keys = keySpecs(row, where, container == null ? 1 : 2);
    keys.forEach(each -> checkWithin(arity, each, where));
    List<KeySpec> range = range(keys);
    boolean movable = range.size() < keys.size();
    int flags = flagBits(row, where);
    check(
        movable == ((flags & Flag.MOVABLEKEYS.bit()) != 0),
        where,
        movable ? "it needs the flag movablekeys" : "its keys are not movable");
    Route route = word(Route.class, text(row, "route", where), where);
    Combine combine = word(Combine.class, text(row, "combine", where), where);
    checkRoute(route, combine, keys, where);
    long traits = inherited | traitBits(row, where);
    return new CommandSpec(
        id,
        name,
        arity,
        flags,
        range.isEmpty() ? 0 : range.getFirst().first(),
        range.isEmpty() ? 0 : lastKey(range.getLast()),
        range.isEmpty() ? 0 : range.getLast().step(),
        route,
        combine,
        across(row, route, combine, keys, where),
        traits,
        effects(row, flags, where),
        words(row, "acl", CATEGORIES, where),
        optionalWords(row, "tips", null, where),
        keys,
        docs(row, where, keys.size()),
        row.containsKey("clusterVersion") ? number(row, "clusterVersion", where) : 1,
        subcommands(row, name, where, container, traits));
  }

  private static void checkRoute(Route route, Combine combine, List<KeySpec> keys, String where) {
    check(
        (route == Route.SPLIT_KEYS || route == Route.EVERY_GROUP) == (combine != Combine.NONE),
        where,
        "route " + route + " and combine " + combine + " clash");
    check(
        !keys.isEmpty() || route != Route.ONE_GROUP && route != Route.SPLIT_KEYS,
        where,
        "route " + route + " needs keys");
  }

  private static Across across(
      Map<?, ?> row, Route route, Combine combine, List<KeySpec> keys, String where) {
    if (row.containsKey("across")) {
      Across across = word(Across.class, text(row, "across", where), where);
      boolean isImplied =
          across == Across.NONE || across == Across.SPLIT || across == Across.GATHER;
      boolean fits =
          across.isKeyless()
              ? route == Route.SPECIAL || route == Route.EVERY_GROUP
              : route == Route.ONE_GROUP;
      check(fits && !isImplied, where, "route " + route + " and across " + across + " clash");
      return across;
    }
    if (route == Route.SPLIT_KEYS) {
      return combine == Combine.GATHER ? Across.GATHER : Across.SPLIT;
    }
    boolean several =
        keys.size() > 1 || keys.stream().anyMatch(each -> each.counted() || each.last() != 0);
    check(
        route != Route.ONE_GROUP || !several,
        where,
        "it can have keys in several groups: give it a strategy in the field 'across'");
    return Across.NONE;
  }

  private static Effects effects(Map<?, ?> row, int flags, String where) {
    boolean isWrite = (flags & Flag.WRITE.bit()) != 0;
    if (!isWrite || "internal".equals(row.get("group"))) {
      check(
          !row.containsKey("event") && !row.containsKey("counts"),
          where,
          "only a client's write has 'event' and 'counts'");
      return new Effects(
          Effects.Rule.BY_HANDLER, "", Effects.Counts.NONE, mirror(row, isWrite, where));
    }
    String event = text(row, "event", where);
    Effects.Counts counts = word(Effects.Counts.class, text(row, "counts", where), where);
    if (event.equals(event.toLowerCase(Locale.ROOT))) {
      return new Effects(Effects.Rule.NAMED, event, counts, mirror(row, isWrite, where));
    }
    Effects.Rule rule = word(Effects.Rule.class, event, where);
    check(rule != Effects.Rule.NAMED, where, "give the event's name in lower case");
    return new Effects(rule, "", counts, mirror(row, isWrite, where));
  }

  private static MirrorRule mirror(Map<?, ?> row, boolean isWrite, String where) {
    check(isWrite == row.containsKey("mirror"), where, "every write, and no other, has 'mirror'");
    return isWrite ? word(MirrorRule.class, text(row, "mirror", where), where) : MirrorRule.WHOLE;
  }

  private static long traitBits(Map<?, ?> row, String where) {
    long bits = 0;
    for (String trait : optionalWords(row, "traits", null, where)) {
      bits |= word(Trait.class, trait.toUpperCase(Locale.ROOT), where).bit();
    }
    return bits;
  }

  /** Keys up to the last argument may be none: PFMERGE's sources. */
  private static void checkWithin(int arity, KeySpec keys, String where) {
    int words = Math.abs(arity) + (arity < 0 && keys.last() == -1 ? 1 : 0);
    check(
        !keys.isPlain() || keys.first() < words && lastKey(keys) < words,
        where,
        "its keys lie outside its arity");
  }

  private static List<CommandSpec> subcommands(
      Map<?, ?> row, String name, String where, String container, long traits) {
    if (!row.containsKey("subcommands")) {
      return List.of();
    }
    check(container == null, where, "a subcommand has no subcommands");
    List<CommandSpec> subcommands = new ArrayList<>();
    for (Object sub : list(row.get("subcommands"), where)) {
      CommandSpec spec = command(map(sub, where), name, traits);
      check(
          subcommands.stream().noneMatch(s -> s.name().equals(spec.name())),
          where,
          "two subcommands are named '" + spec.name() + "'");
      subcommands.add(spec);
    }
    return List.copyOf(subcommands);
  }

  private static int flagBits(Map<?, ?> row, String where) {
    int bits = 0;
    for (Object flag : list(row.get("flags"), where)) {
      bits |= word(Flag.class, String.valueOf(flag).toUpperCase(Locale.ROOT), where).bit();
    }
    check(
        (bits & Flag.WRITE.bit()) == 0 || (bits & Flag.READONLY.bit()) == 0,
        where,
        "it is both write and readonly");
    return bits;
  }

  private static List<KeySpec> keySpecs(Map<?, ?> row, String where, int earliest) {
    List<KeySpec> specs = new ArrayList<>();
    if (!row.containsKey("keys")) {
      return List.of();
    }
    for (Object each : list(row.get("keys"), where)) {
      Map<?, ?> spec = map(each, where);
      onlyFields(spec, KEY_FIELDS, where);
      boolean isUnknown = Boolean.TRUE.equals(spec.get("unknown"));
      int first = isUnknown ? 0 : number(spec, "first", where);
      boolean counted = Boolean.TRUE.equals(spec.get("numkeys"));
      int last = counted || isUnknown ? 0 : number(spec, "last", where);
      int step = isUnknown ? 1 : number(spec, "step", where);
      int share = spec.containsKey("share") ? number(spec, "share", where) : 1;
      check(
          (first >= earliest || isUnknown)
              && step > 0
              && last >= -2
              && (last % step == 0 || last < 0)
              && (share == 1 || share > 1 && last < 0),
          where,
          "bad key range " + first + ", " + last + ", " + step);
      specs.add(
          new KeySpec(
              first,
              optionalText(spec, "keyword", where),
              counted,
              last,
              step,
              share,
              words(spec, "flags", KEY_FLAGS, where),
              optionalText(spec, "note", where)));
    }
    return List.copyOf(specs);
  }

  /**
   * Those that old clients know as one range: the first of them, and further ones that follow it
   * key by key.
   */
  private static List<KeySpec> range(List<KeySpec> keys) {
    List<KeySpec> range = new ArrayList<>();
    for (KeySpec each : keys) {
      boolean follows =
          range.isEmpty()
              || each.step() == 1
                  && range.getLast().step() == 1
                  && each.first() == lastKey(range.getLast()) + 1;
      if (each.isPlain() && follows) {
        range.add(each);
      }
    }
    return range;
  }

  private static int lastKey(KeySpec spec) {
    return spec.last() < 0 ? spec.last() : spec.first() + spec.last();
  }

  private static Docs docs(Map<?, ?> row, String where, int keySpecs) {
    return new Docs(
        text(row, "group", where),
        text(row, "since", where),
        text(row, "complexity", where),
        text(row, "summary", where),
        optionalText(row, "deprecatedSince", where),
        optionalText(row, "replacedBy", where),
        Boolean.TRUE.equals(row.get("systemCommand")),
        arguments(row, where, keySpecs));
  }

  private static List<Argument> arguments(Map<?, ?> of, String where, int keySpecs) {
    if (!of.containsKey("arguments")) {
      return List.of();
    }
    List<Argument> arguments = new ArrayList<>();
    for (Object each : list(of.get("arguments"), where)) {
      Map<?, ?> argument = map(each, where);
      onlyFields(argument, ARGUMENT_FIELDS, where);
      String type = text(argument, "type", where);
      check(ARGUMENT_TYPES.contains(type), where, "unknown argument type '" + type + "'");
      int key = argument.containsKey("key") ? number(argument, "key", where) : -1;
      check(key < keySpecs, where, "an argument names key range " + key + " of " + keySpecs);
      arguments.add(
          new Argument(
              text(argument, "name", where),
              type,
              optionalText(argument, "token", where),
              optionalText(argument, "since", where),
              key,
              optionalWords(argument, "flags", ARGUMENT_FLAGS, where),
              arguments(argument, where, keySpecs)));
    }
    return List.copyOf(arguments);
  }

  private static <E extends Enum<E>> E word(Class<E> type, String word, String where) {
    for (E value : type.getEnumConstants()) {
      if (value.name().equals(word)) {
        return value;
      }
    }
    throw bad(
        where, "unknown " + type.getSimpleName().toLowerCase(Locale.ROOT) + " '" + word + "'");
  }

  private static List<String> words(Map<?, ?> of, String field, Set<String> allowed, String where) {
    List<String> words = new ArrayList<>();
    for (Object word : list(of.get(field), where)) {
      check(
          word instanceof String s && (allowed == null || allowed.contains(s)),
          where,
          "unknown word '" + word + "' in '" + field + "'");
      words.add((String) word);
    }
    return List.copyOf(words);
  }

  private static List<String> optionalWords(
      Map<?, ?> of, String field, Set<String> allowed, String where) {
    return of.containsKey(field) ? words(of, field, allowed, where) : List.of();
  }

  private static String text(Map<?, ?> of, String field, String where) {
    check(
        of.get(field) instanceof String s && !s.isEmpty(),
        where,
        "'" + field + "' is missing or is no text");
    return (String) of.get(field);
  }

  private static String optionalText(Map<?, ?> of, String field, String where) {
    return of.containsKey(field) ? text(of, field, where) : "";
  }

  private static int number(Map<?, ?> of, String field, String where) {
    if (of.get(field) instanceof Long number && number.intValue() == number) {
      return number.intValue();
    }
    throw bad(where, "'" + field + "' is missing or is no whole number");
  }

  private static void onlyFields(Map<?, ?> of, Set<String> allowed, String where) {
    for (Object field : of.keySet()) {
      check(
          field instanceof String s && allowed.contains(s), where, "unknown field '" + field + "'");
    }
  }

  private static List<?> list(Object value, String where) {
    if (value instanceof List<?> list) {
      return list;
    }
    throw bad(where, "a list is wanted where " + value + " stands");
  }

  private static Map<?, ?> map(Object value, String where) {
    if (value instanceof Map<?, ?> map) {
      return map;
    }
    throw bad(where, "an object is wanted where " + value + " stands");
  }

  private static void check(boolean sound, String where, String what) {
    if (!sound) {
      throw bad(where, what);
    }
  }

  private static IllegalStateException bad(String where, String what) {
    return new IllegalStateException("commands.json: " + where + ": " + what);
  }
}
