package io.pontoon.ops.kubernetes;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Compares a cluster's members with the pods behind a headless Service. It uses only DNS, so it
 * needs no access to the Kubernetes API.
 */
@NullMarked
public final class PodCensus {
  private PodCensus() {}

  /** Describes each difference. {@code members} maps the name of each node to its host. */
  public static List<String> differences(String service, Map<String, String> members) {
    return differences(service, members, PodCensus::addresses);
  }

  static List<String> differences(
      String service, Map<String, String> members, Function<String, List<String>> dns) {
    List<String> pods = dns.apply(service);
    Set<String> strangers = new TreeSet<>(pods);
    List<String> differences = new ArrayList<>();
    members.forEach((node, host) -> {
      List<String> own = dns.apply(host);
      own.forEach(strangers::remove);
      if (own.stream().noneMatch(pods::contains)) {
        differences.add(
            ("%s is a member, but has no pod: scale up until %s runs, or remove the node with"
                    + " NODE DECOMMISSION and NODE REMOVE")
                .formatted(node, host.split("\\.", 2)[0]));
      }
    });
    for (String address : strangers) {
      differences.add(
          "the pod at " + address + " is not a member of this router's cluster: see its log");
    }
    return differences;
  }

  private static List<String> addresses(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(InetAddress::getHostAddress).toList();
    } catch (UnknownHostException none) {
      return List.of();
    }
  }
}
