package io.pontoon.router.command.server;

import io.pontoon.common.acl.User;
import io.pontoon.common.command.Glob;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.AuthConfig;
import io.pontoon.common.config.LogConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.config.choice.CommandOrder;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.auth.Account;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.cluster.ClusterCommands;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.status.RouterFacts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * {@code CONFIG GET} and {@code CONFIG SET}: every {@link ConfigOption}, of this router or of the
 * whole cluster.
 */
final class ConfigParameters {
  private static final String TOO_NEW =
      "cluster-wide settings need a newer cluster version: upgrade all members, then run UPGRADE"
          + " FINISH";

  private static final String REQUIREPASS = "requirepass";

  /** In place of a password, of which only a hash is kept. Setting it changes nothing. */
  private static final String REDACTED = "(redacted)";

  private final RouterFacts facts;

  ConfigParameters(RouterFacts facts) {
    this.facts = facts;
  }

  private String value(ConfigOption option) {
    String value =
        facts.settings().get().find(option.name()).orElseGet(() -> ownValue(option).toString());
    return option.name().equals("appendfsync") ? fsync(value) : value;
  }

  /** Setting it has no effect, so it must never promise more durability than the nodes give. */
  private String fsync(String set) {
    return switch (facts.config().get(RouterConfig.WAL_FSYNC)) {
      case ALWAYS -> set;
      case EVERYSEC -> set.equals("always") ? "everysec" : set;
      case OS -> "no";
    };
  }

  /** What holds here as long as the cluster's settings say nothing. */
  private Object ownValue(ConfigOption option) {
    RouterConfig config = facts.config();
    return switch (option.name()) {
      case "aclfile" -> config.get(AuthConfig.ACLFILE);
      case ConfigOption.AVAILABILITY_ZONE -> facts.zone();
      case "protected-mode" -> facts.access().isProtected() ? "yes" : "no";
      case REQUIREPASS -> hasPassword() ? REDACTED : "";
      case "bind" -> config.get(RouterConfig.BIND);
      case "client-query-buffer-limit" -> config.get(RouterConfig.CLIENT_QUERY_BUFFER_LIMIT);
      case "cluster-enabled" -> facts.isNodePort() ? "yes" : "no";
      case "logfile" -> config.get(LogConfig.FILE);
      case "loglevel" -> config.get(LogConfig.LEVEL).redisName();
      case "maxclients" -> facts.maxClients().getAsInt();
      case "maxmemory-clients" -> config.get(RouterConfig.MAXMEMORY_CLIENTS);
      case "maxmemory-policy" -> facts.evictionPolicy().word();
      case "pipeline-order" -> facts.order().get().word();
      case "port" -> facts.port().getAsInt();
      case "proto-max-bulk-len" -> config.get(RouterConfig.PROTO_MAX_BULK_LEN);
      case "timeout" -> facts.silenceMax().getAsInt();
      default -> tlsValue(option, config.tls());
    };
  }

  private Object tlsValue(ConfigOption option, TlsConfig tls) {
    if (option.name().equals("tls-cluster") || option.name().equals("tls-replication")) {
      return tls.has(TlsConfig.PEERS_CERT) ? "yes" : "no";
    }
    if (!tls.has(TlsConfig.CLIENTS_CERT)) {
      return option.defaultValue();
    }
    return switch (option.name()) {
      case "tls-auth-clients" -> tls.get(TlsConfig.CLIENTS_AUTH).name().toLowerCase(Locale.ROOT);
      case "tls-ca-cert-file" -> tls.get(TlsConfig.CLIENTS_CA);
      case "tls-cert-file" -> tls.get(TlsConfig.CLIENTS_CERT);
      case "tls-key-file" -> tls.get(TlsConfig.CLIENTS_KEY);
      case "tls-port" -> facts.port().getAsInt();
      default -> option.defaultValue();
    };
  }

  private boolean hasPassword() {
    return facts.access().users().current().find(User.DEFAULT) instanceof Account account
        && !account.user().passwords().isEmpty();
  }

  /**
   * The cluster-wide options that the operator has chosen, with CONFIG SET or with a setting of the
   * processes. A restore leaves them alone.
   */
  List<String> chosen() {
    ClusterSettings settings = facts.settings().get();
    return ConfigOption.all().values().stream()
        .distinct()
        .filter(option -> option.scope().isOfCluster())
        .filter(option ->
            settings.find(option.name()).isPresent()
                ? !settings.isFoundingDefault(option.name())
                : option.name().equals("auto-shards") // The founders had a fixed number.
                    || !ownValue(option).toString().equals(option.defaultValue()))
        .map(ConfigOption::name)
        .sorted()
        .toList();
  }

  void get(Args args, RespWriter to) {
    Set<String> found = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 1; i < args.count(); i++) {
      if (ConfigOption.find(args.text(i)) != null) {
        found.add(args.text(i)); // as the client spells it
        continue;
      }
      for (String name : ConfigOption.all().keySet()) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        if (Glob.matchesIgnoringCase(
            args.array(), args.offset(i), args.length(i), bytes, 0, bytes.length)) {
          found.add(name);
        }
      }
    }
    to.map(found.size());
    for (String name : found) {
      to.bulk(name);
      to.bulk(value(ConfigOption.find(name)));
    }
  }

  /** Sets all of the options or none; an {@link LocalCommand}. */
  boolean set(Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    if (args.count() == 3 && args.is(1, "REQUIREPASS") && !args.text(2).equals(REDACTED)) {
      return new AclCommands(facts).requirePassword(args.text(2), caller, sink);
    }
    Map<String, String> values = new TreeMap<>();
    String error = args.count() % 2 == 0 ? "ERR syntax error" : read(args, values);
    if (error != null) {
      to.error(error);
      return true;
    }
    return set(values, caller, to, sink);
  }

  /** As above; {@code values}: normalized, by the options' names. */
  boolean set(Map<String, String> values, ClientContext caller, RespWriter to, ReplySink sink) {
    RouteTable routes = caller.clusterClient().table();
    SortedMap<String, String> shared = new TreeMap<>(values);
    String error = null;
    shared.keySet().removeIf(name -> !ConfigOption.find(name).scope().isOfCluster());
    for (String name : values.keySet()) {
      ConfigOption option = ConfigOption.find(name);
      boolean tooNew =
          routes == null
              || routes.map().effectiveVersion() < option.clusterVersion(values.get(name));
      if (tooNew
          && shared.containsKey(name)
          && !shared.remove(name, value(option))
          && error == null) {
        error = routes == null ? ClusterCommands.NO_MAP : failed(name, TOO_NEW);
      }
    }
    if (error != null) {
      to.error(error);
    } else if (shared.isEmpty()) {
      setOwn(values);
      to.ok();
    } else {
      caller.alone(
          sink,
          reply ->
              new SettingsChange(
                      _ -> shared,
                      caller.session(Consistency.STRONG),
                      facts,
                      () -> setOwn(values),
                      reply)
                  .request());
      return false;
    }
    return true;
  }

  /** Sets those of the options that concern only this router. */
  void setOwn(Map<String, String> values) {
    if (values.containsKey(ConfigOption.AVAILABILITY_ZONE)) {
      facts.announcedZone().set(values.get(ConfigOption.AVAILABILITY_ZONE));
    }
    if (values.containsKey("maxclients")) {
      facts.setMaxClients().accept(Integer.parseInt(values.get("maxclients")));
    }
    if (values.containsKey("pipeline-order")) {
      facts
          .order()
          .set(CommandOrder.valueOf(values.get("pipeline-order").toUpperCase(Locale.ROOT)));
    }
    if (values.containsKey("timeout")) {
      facts.setSilenceMax().accept(Integer.parseInt(values.get("timeout")));
    }
  }

  /**
   * Adds the normalized values; returns the error, or null. Names are checked first, as by Redis.
   */
  private String read(Args args, Map<String, String> values) {
    Set<String> named = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 1; i < args.count(); i += 2) {
      ConfigOption option = ConfigOption.find(args.text(i));
      if (option == null) {
        return "ERR Unknown option or number of arguments for CONFIG SET - '" + args.text(i) + "'";
      }
      String refusal =
          named.add(args.text(i)) ? refusal(option, args.text(i + 1)) : "duplicate parameter";
      if (refusal != null) {
        return failed(args.text(i), refusal);
      }
    }
    for (int i = 1; i < args.count(); i += 2) {
      ConfigOption option = ConfigOption.find(args.text(i));
      try {
        values.put(option.name(), option.normalize(args.text(i + 1), value(option)));
      } catch (IllegalArgumentException wrong) {
        return failed(args.text(i).toLowerCase(Locale.ROOT), wrong.getMessage());
      }
    }
    return null;
  }

  private String refusal(ConfigOption option, String wanted) {
    return switch (option.scope()) {
      case GROUPS, CONTROLLER, ROUTERS, ROUTER, NONE -> null;
      case SECURITY ->
          wanted.equalsIgnoreCase(value(option))
              ? null
              : option.name().equals(REQUIREPASS)
                  ? "it changes a user, so set it in a separate CONFIG SET"
                  : "it cannot be set at run time; see the settings tls.clients and tls.peers";
      case PROTECTED -> "can't set protected config";
      case IMMUTABLE -> "can't set immutable config";
    };
  }

  private static String failed(String name, String why) {
    return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
  }
}
