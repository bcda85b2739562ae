package io.pontoon.router.command.server;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.acl.Denial;
import io.pontoon.common.acl.Selector;
import io.pontoon.common.acl.User;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.config.AuthConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.auth.Account;
import io.pontoon.router.auth.AclLog;
import io.pontoon.router.auth.StartValues;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommand.Writing;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * {@code ACL} with its subcommands, and {@code SIGNUP}. Users are those of the whole cluster, the
 * log is this router's. See https://redis.io/docs/latest/commands/acl/.
 */
final class AclCommands {
  private static final int GENPASS_BITS_MAX = 4096;
  private static final String NO_NUMBER = "ERR value is not an integer or out of range";
  private static final String NO_FILE =
      "ERR This Redis instance is not configured to use an ACL file. Users are kept by the cluster"
          + " as soon as they are set; the setting aclfile names a file to load them from.";

  /** What a user may do who has signed up, in a keyspace of his own. */
  private static final List<String> SIGNED_UP =
      List.of(
          "on",
          "~*",
          "+@read",
          "+@write",
          "+@connection",
          "+@transaction",
          "-@dangerous",
          "-@scripting",
          "+keys",
          "+acl|whoami");

  /** The rest is left for those whom an operator adds. */
  private static final int SIGNUP_USERS_MAX = Users.COUNT_MAX * 3 / 4;

  private final RouterFacts facts;
  private final AccessControl access;

  AclCommands(RouterFacts facts) {
    this.facts = facts;
    this.access = facts.access();
  }

  void register(LocalCommands commands) {
    commands.bind("acl|setuser", LocalCommand.inOrder(this::setUser));
    commands.bind("acl|deluser", LocalCommand.inOrder(AclCommands::deleteUsers));
    commands.bind("acl|load", LocalCommand.inOrder(this::load));
    commands.bind("signup", LocalCommand.inOrder(this::signUp));
    commands.bindWriting("acl|save", (args, client, to) -> save(to));
    commands.bindWriting("acl|whoami", (args, client, to) -> to.bulk(client.state().userName()));
    commands.bindWriting("acl|users", (args, client, to) -> each(User::name, to));
    commands.bindWriting("acl|list", (args, client, to) -> each(AclCommands::line, to));
    commands.bindWriting("acl|getuser", (args, client, to) -> describe(args.text(1), to));
    commands.bindWriting("acl|cat", (args, client, to) -> categories(args, to));
    commands.bindWriting("acl|genpass", (args, client, to) -> generatePassword(args, to));
    commands.bindWriting("acl|dryrun", (args, client, to) -> dryRun(args, to));
    commands.bind("acl|log", Writing.inOrder((args, client, to) -> log(args, to)));
  }

  private static List<String> words(Args args, int from) {
    return IntStream.range(from, args.count()).mapToObj(args::text).toList();
  }

  /** Has the change made, and then the reply written. Returns as a {@link LocalCommand} does. */
  private static boolean change(
      ClientContext caller,
      Function<Users, UserChange> plan,
      Consumer<RespWriter> done,
      ReplySink sink) {
    caller
        .loop()
        .logins()
        .changeUsers(caller, plan, error -> AdminCommands.answer(error, done, caller, sink));
    return false;
  }

  private boolean setUser(Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    return change(caller, setting(args.text(1), words(args, 2)), RespWriter::ok, sink);
  }

  /** The plan that applies rules to a user, who is made if there is none. */
  private Function<Users, UserChange> setting(String name, List<String> rules) {
    return users -> {
      User.Defaults defaults = access.defaults();
      Account found = Account.find(users, name);
      if (found != null && found.isSignedUp() && !mayChangeSignedUp(rules)) {
        throw new AclException(
            "a client has signed up as '"
                + name
                + "': begin the rules with reset, which disconnects that client");
      }
      User before = found == null ? User.named(name, defaults) : found.user();
      return UserChange.setting(users, before.with(rules, defaults));
    };
  }

  /** Who takes a name in advance must not get what is later given to that name. */
  private static boolean mayChangeSignedUp(List<String> rules) {
    return rules.stream().allMatch(rule -> rule.matches("(?i)on|off|-.*"))
        || rules.getFirst().equalsIgnoreCase("reset");
  }

  /** {@code CONFIG SET requirepass}; returns as a {@link LocalCommand} does. */
  boolean requirePassword(String password, ClientContext caller, ReplySink sink) {
    List<String> rules = List.of("resetpass", password.isEmpty() ? "nopass" : ">" + password);
    caller.alone(
        sink, reply -> change(caller, setting(User.DEFAULT, rules), RespWriter::ok, reply));
    return false;
  }

  private static boolean deleteUsers(
      Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    List<String> names = words(args, 1).stream().distinct().toList();
    if (names.contains(User.DEFAULT) || names.size() > Users.COUNT_MAX) {
      to.error(
          names.contains(User.DEFAULT)
              ? "ERR The 'default' user cannot be removed"
              : "ERR a cluster has at most " + Users.COUNT_MAX + " users");
      return true;
    }
    AtomicLong found = new AtomicLong();
    Function<Users, UserChange> plan =
        users -> {
          found.set(names.stream().filter(name -> users.find(name) != null).count());
          // Also those that are not here: the meta group may know of a user that this map does not.
          List<String> possible = names.stream().filter(User::isName).toList();
          return possible.isEmpty()
              ? UserChange.NONE
              : new UserChange(users.revision(), List.of(), possible, Users.Seed.NONE);
        };
    return change(caller, plan, reply -> reply.integer(found.get()), sink);
  }

  private boolean load(Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    if (!StartValues.hasFile(facts.config())) {
      to.error(NO_FILE);
      return true;
    }
    return change(caller, access.loadingFile(), RespWriter::ok, sink);
  }

  /** Users are durable when they are set, and the file is its operator's: nothing is written. */
  private void save(RespWriter to) {
    if (StartValues.hasFile(facts.config())) {
      to.ok();
    } else {
      to.error(NO_FILE);
    }
  }

  /** Makes a user with a new private keyspace, and logs the client in as that. */
  private boolean signUp(Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    String name = args.text(0);
    if (facts.config().get(AuthConfig.SIGNUP) == Switch.OFF) {
      to.error("ERR SIGNUP is turned off; see the setting signup");
      return true;
    }
    if (!name.matches("[A-Za-z0-9._@-]{1,64}") || args.length(1) == 0) {
      to.error(
          "ERR a name has 1 to 64 letters, digits, '.', '_', '@' and '-', and a password is not"
              + " empty");
      return true;
    }
    List<String> rules = new ArrayList<>(SIGNED_UP);
    // Not the name alone: who takes it after this user is deleted must not find his keys.
    rules.add("keyspace=" + Account.SIGNED_UP + name + "." + AccessControl.randomDigits(12));
    rules.add(">" + args.text(1));
    Function<Users, UserChange> plan =
        users -> {
          if (Account.find(users, name) != null) {
            throw new AclException("user '" + name + "' exists already");
          }
          if (users.entries().size() >= SIGNUP_USERS_MAX
              || users.bytes() > Users.BYTES_MAX * 3 / 4) {
            throw new AclException("there is no room for more users");
          }
          User.Defaults defaults = new User.Defaults(access.defaults().hasher(), false);
          return UserChange.setting(users, User.named(name, defaults).with(rules, defaults));
        };
    Consumer<String> answer = error -> AdminCommands.answer(error, RespWriter::ok, caller, sink);
    caller
        .loop()
        .logins()
        .changeUsers(
            caller,
            plan,
            error -> {
              if (error == null) {
                caller.loop().logins().logIn(caller, name, args.bytes(1), answer);
              } else {
                answer.accept(error);
              }
            });
    return false;
  }

  private static String line(User user) {
    return "user " + user.name() + " " + String.join(" ", user.rules());
  }

  private void each(Function<User, String> text, RespWriter to) {
    array(access.users().current().all().stream().map(Account::user).map(text).toList(), to);
  }

  private static void array(List<String> texts, RespWriter to) {
    to.array(texts.size());
    texts.forEach(to::bulk);
  }

  private void describe(String name, RespWriter to) {
    Account account = access.users().current().find(name);
    if (account == null) {
      to.nil();
      return;
    }
    User user = account.user();
    List<Selector> selectors = user.permissions().selectors();
    String keyspace = user.permissions().keyspace();
    to.map(keyspace.isEmpty() ? 6 : 7);
    to.bulk("flags");
    to.set(user.flags().size());
    user.flags().forEach(to::bulk);
    to.bulk("passwords");
    array(user.passwords().stream().map(hash -> hash.text()).toList(), to);
    describe(selectors.getFirst(), to);
    to.bulk("selectors");
    to.array(selectors.size() - 1);
    for (Selector selector : selectors.subList(1, selectors.size())) {
      to.map(3);
      describe(selector, to);
    }
    if (!keyspace.isEmpty()) {
      AdminCommands.pair(to, "keyspace", keyspace);
    }
  }

  private static void describe(Selector selector, RespWriter to) {
    AdminCommands.pair(to, "commands", String.join(" ", selector.commandRules()));
    AdminCommands.pair(to, "keys", String.join(" ", selector.keyRules()));
    AdminCommands.pair(to, "channels", String.join(" ", selector.channelRules()));
  }

  private void categories(Args args, RespWriter to) {
    String category = args.count() == 2 ? args.text(1).toLowerCase(Locale.ROOT) : "";
    if (args.count() > 2) {
      to.error(CommandErrors.wrongSubcommand("ACL", args));
    } else if (args.count() == 1) {
      array(CommandTable.ACL_CATEGORIES, to);
    } else if (!CommandTable.ACL_CATEGORIES.contains(category)) {
      to.error("ERR Unknown category '" + args.text(1) + "'");
    } else {
      array(
          facts.table().rows().stream()
              .filter(row -> !row.isInternal() && row.aclCategories().contains(category))
              .map(CommandSpec::name)
              .toList(),
          to);
    }
  }

  private static void generatePassword(Args args, RespWriter to) {
    OptionalLong bits = args.count() == 2 ? ArgumentNumbers.number(args, 1) : OptionalLong.of(256);
    if (args.count() > 2) {
      to.error(CommandErrors.wrongSubcommand("ACL", args));
    } else if (bits.isEmpty()) {
      to.error(NO_NUMBER);
    } else if (bits.getAsLong() <= 0 || bits.getAsLong() > GENPASS_BITS_MAX) {
      to.error(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to "
              + GENPASS_BITS_MAX);
    } else {
      to.bulk(AccessControl.randomDigits((int) (bits.getAsLong() + 3) / 4));
    }
  }

  private void dryRun(Args args, RespWriter to) {
    Account account = access.users().current().find(args.text(1));
    Args command = Args.of(IntStream.range(3, args.count()).mapToObj(args::bytes).toList());
    CommandSpec named = facts.table().find(args.array(), args.offset(2), args.length(2));
    CommandSpec spec = named == null ? null : named.refine(command);
    if (account == null) {
      to.error("ERR User '" + args.text(1) + "' not found");
    } else if (spec == null) {
      to.error("ERR Command '" + args.text(2) + "' not found");
    } else if (!spec.accepts(command.count())) {
      to.error(CommandErrors.wrongArity(spec));
    } else if (account.user().permissions().check(spec, command, new KeyCursor())
        instanceof Denial denial) {
      to.bulk(denial.explanation(args.text(1)));
    } else {
      to.ok();
    }
  }

  private void log(Args args, RespWriter to) {
    OptionalLong count = args.count() == 2 ? ArgumentNumbers.number(args, 1) : OptionalLong.of(10);
    if (args.count() > 2) {
      to.error(CommandErrors.wrongSubcommand("ACL", args));
    } else if (args.count() == 2 && args.is(1, "RESET")) {
      access.log().reset();
      to.ok();
    } else if (count.isEmpty()) {
      to.error(NO_NUMBER);
    } else {
      List<AclLog.Entry> entries =
          access.log().entries().stream().limit(Math.max(0, count.getAsLong())).toList();
      to.array(entries.size());
      entries.forEach(entry -> describe(entry, to));
    }
  }

  private void describe(AclLog.Entry entry, RespWriter to) {
    to.map(10);
    to.bulk("count");
    to.integer(entry.count());
    AdminCommands.pair(to, "reason", entry.denied().reason());
    AdminCommands.pair(to, "context", entry.denied().context());
    AdminCommands.pair(to, "object", entry.denied().object());
    AdminCommands.pair(to, "username", entry.denied().user());
    to.bulk("age-seconds");
    to.number(DoubleText.of((facts.clock().wallMillis() - entry.updated()) / 1000.0));
    AdminCommands.pair(to, "client-info", entry.client());
    to.bulk("entry-id");
    to.integer(entry.id());
    to.bulk("timestamp-created");
    to.integer(entry.created());
    to.bulk("timestamp-last-updated");
    to.integer(entry.updated());
  }
}
