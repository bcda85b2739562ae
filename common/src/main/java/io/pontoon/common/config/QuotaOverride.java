package io.pontoon.common.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One element of {@code limit.overrides}: figures for one user, or for each address of a network,
 * in place of the usual ones. Written {@code user:alice commands=500 bytes=1mb} or {@code
 * address:10.0.0.0/8 connections=0}. Immutable.
 *
 * @param user null when it is for addresses
 * @param network null when it is for a user
 * @param figures by the last word of their setting's name
 */
public record QuotaOverride(String user, Network network, Map<String, Long> figures) {
  private static final String USER = "user:";
  private static final String ADDRESS = "address:";

  static final ValueKind<List<QuotaOverride>> LIST =
      new ValueKind<>(
          "",
          "a list of user:NAME or address:IP[/BITS], each followed by limits such as commands=500",
          QuotaOverride::parseAll,
          true);

  /** The addresses whose first {@code bits} are those of {@code address}. */
  public record Network(InetAddress address, int bits) {
    /** An IPv4 address is in no IPv6 network, nor the other way round. */
    public boolean contains(InetAddress other) {
      byte[] ours = address.getAddress();
      byte[] theirs = other.getAddress();
      return ours.length == theirs.length
          && new BigInteger(1, ours).xor(new BigInteger(1, theirs)).bitLength()
              <= Byte.SIZE * ours.length - bits;
    }
  }

  public QuotaOverride {
    figures = Map.copyOf(figures);
  }

  /** Its figures, and of {@code usual} those that it does not name. */
  public Quota over(Quota usual) {
    return new Quota(
        figures.getOrDefault("commands", usual.commands()),
        figures.getOrDefault("bytes", usual.bytes()),
        figures.getOrDefault("connections", usual.connections()),
        figures.getOrDefault("output", usual.output()),
        figures.getOrDefault("time", usual.timeMillis()),
        figures.getOrDefault("memory", usual.memory()));
  }

  private static List<QuotaOverride> parseAll(String text) {
    List<QuotaOverride> all = new ArrayList<>();
    for (String part : text.split("[,\n]")) {
      if (!part.isBlank()) {
        all.add(parse(part.strip()));
      }
    }
    return List.copyOf(all);
  }

  private static QuotaOverride parse(String text) {
    String[] words = text.split("\\s+");
    Map<String, Long> figures = new TreeMap<>();
    for (int i = 1; i < words.length; i++) {
      addFigure(words[i], figures);
    }
    String who = words[0];
    if (figures.isEmpty()) {
      throw new IllegalArgumentException("no figures");
    }
    if (who.startsWith(USER) && who.length() > USER.length()) {
      return new QuotaOverride(who.substring(USER.length()), null, figures);
    }
    if (figures.containsKey("memory")) {
      throw new ValueKind.Refused("in '" + text + "', memory= applies only to a user");
    }
    if (who.startsWith(ADDRESS)) {
      return new QuotaOverride(null, network(who.substring(ADDRESS.length())), figures);
    }
    throw new IllegalArgumentException("neither user nor address");
  }

  private static void addFigure(String word, Map<String, Long> figures) {
    String[] parts = word.split("=", 2);
    Setting<? extends Number> row = LimitConfig.USER.find(parts[0]);
    if (row == null || parts.length < 2) {
      throw new ValueKind.Refused(
          "'" + word + "' is none of commands=, bytes=, connections=, output=, time= and memory=");
    }
    try {
      figures.put(parts[0], row.kind().reader().apply(parts[1]).longValue());
    } catch (IllegalArgumentException wrong) {
      throw new ValueKind.Refused("in '" + word + "', expected " + row.kind().allowed());
    }
  }

  /** Literals only: reading a setting asks no name server. */
  private static Network network(String text) {
    String[] parts = text.split("/", 2);
    try {
      InetAddress address = InetAddress.ofLiteral(parts[0]);
      int all = Byte.SIZE * address.getAddress().length;
      return new Network(
          address, parts.length == 1 ? all : ValueKind.integer(0, all).reader().apply(parts[1]));
    } catch (IllegalArgumentException wrong) {
      throw new ValueKind.Refused(
          "'" + text + "' is not an IP address or network, such as 10.1.2.3 or 10.0.0.0/8");
    }
  }
}
