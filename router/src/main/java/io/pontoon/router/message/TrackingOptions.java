package io.pontoon.router.message;

import io.pontoon.common.resp.Args;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The arguments of {@code CLIENT TRACKING}: https://redis.io/docs/latest/commands/client-tracking/.
 *
 * @param redirect the id of the client that gets the invalidations; empty for the client itself
 */
public record TrackingOptions(
    boolean on, Set<Flag> flags, OptionalLong redirect, List<String> prefixes) {
  private static final String SYNTAX = "ERR syntax error";
  private static final String SWITCH =
      " before disabling tracking for this client, and then re-enabling it with a different mode.";
  private static final int PREFIXES_MAX = 1024;
  private static final int PREFIX_BYTES_MAX = 1024;

  /** In the order of {@code CLIENT TRACKINGINFO}. */
  public enum Flag {
    BCAST,
    OPTIN,
    OPTOUT,
    NOLOOP
  }

  /**
   * Reads the arguments behind the subcommand.
   *
   * @throws IllegalArgumentException with Redis's error
   */
  public static TrackingOptions parse(Args args) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    OptionalLong redirect = OptionalLong.empty();
    List<String> prefixes = new ArrayList<>();
    for (int i = 2; i < args.count(); i++) {
      boolean more = i + 1 < args.count();
      if (more && args.is(i, "REDIRECT")) {
        require(redirect.isEmpty(), "ERR A client can only redirect to a single other client");
        require(
            args.text(++i).matches("0|-?[1-9][0-9]{0,17}"),
            "ERR value is not an integer or out of range");
        redirect = OptionalLong.of(Long.parseLong(args.text(i)));
      } else if (more && args.is(i, "PREFIX")) {
        prefixes.add(args.text(++i));
      } else {
        flags.add(flag(args, i));
      }
    }
    require(args.is(1, "ON") || args.is(1, "OFF"), SYNTAX);
    return new TrackingOptions(args.is(1, "ON"), flags, redirect, prefixes);
  }

  private static Flag flag(Args args, int i) {
    return Stream.of(Flag.values())
        .filter(flag -> args.is(i, flag.name()))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException(SYNTAX));
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /**
   * What holds when these are turned on after others: prefixes add up, the rest is replaced.
   *
   * @param before null when tracking was off
   * @throws IllegalArgumentException with Redis's error
   */
  public TrackingOptions after(TrackingOptions before) {
    boolean broadcast = has(Flag.BCAST);
    require(broadcast || prefixes.isEmpty(), "ERR PREFIX option requires BCAST mode to be enabled");
    require(
        before == null || before.has(Flag.BCAST) == broadcast,
        "ERR You can't switch BCAST mode on/off" + SWITCH);
    require(
        !broadcast || !has(Flag.OPTIN) && !has(Flag.OPTOUT),
        "ERR OPTIN and OPTOUT are not compatible with BCAST");
    require(
        !has(Flag.OPTIN) || !has(Flag.OPTOUT),
        "ERR You can't specify both OPTIN mode and OPTOUT mode");
    require(
        before == null
            || !(has(Flag.OPTIN) && before.has(Flag.OPTOUT)
                || has(Flag.OPTOUT) && before.has(Flag.OPTIN)),
        "ERR You can't switch OPTIN/OPTOUT mode" + SWITCH);
    Set<String> all = new TreeSet<>(before == null ? List.of() : before.prefixes);
    require(
        all.size() + prefixes.size() <= PREFIXES_MAX
            && prefixes.stream().allMatch(prefix -> prefix.length() <= PREFIX_BYTES_MAX),
        "ERR a client can track 1024 prefixes of 1024 bytes at most");
    for (int i = 0; i < prefixes.size(); i++) {
      requireApart(prefixes.get(i), all, "an existing");
      requireApart(prefixes.get(i), prefixes.subList(i + 1, prefixes.size()), "another provided");
    }
    all.addAll(broadcast && prefixes.isEmpty() ? List.of("") : prefixes);
    return new TrackingOptions(on, flags, redirect, List.copyOf(all));
  }

  private static void requireApart(String prefix, Collection<String> others, String which) {
    for (String other : others) {
      if (prefix.startsWith(other) || other.startsWith(prefix)) {
        throw new IllegalArgumentException(
            "ERR Prefix '%s' overlaps with %s prefix '%s'. Prefixes for a single client must not overlap."
                .formatted(prefix, which, other));
      }
    }
  }

  private static void require(boolean condition, String error) {
    if (!condition) {
      throw new IllegalArgumentException(error);
    }
  }
}
