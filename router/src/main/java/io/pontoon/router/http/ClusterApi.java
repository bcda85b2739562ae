package io.pontoon.router.http;

import static io.pontoon.router.http.ApiException.quoted;
import static io.pontoon.router.http.GateClient.words;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.health.Verdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Cluster status and membership. "The leader" is that of the meta group unless a group is named.
 */
@NullMarked
final class ClusterApi {
  /** The id of the process that answers, as in the reply to {@code CLUSTER}. */
  static final String SELF = "router";

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int JOIN_POLLS = 30;
  private static final int REMOVAL_POLLS = 80;

  private ClusterApi() {}

  static CompletableFuture<FullHttpResponse> status(ApiRequest request, GateClient client) {
    return client
        .call(words("CLUSTER"))
        .thenApply(reply -> {
          if (reply.field("term").isNil()) {
            throw new ApiException(
                503, "No node of the meta group answers", "retry when one is up");
          }
          JsonObject data = new JsonObject();
          data.addProperty("node_id", reply.field("node_id").text());
          data.addProperty("state", reply.field("role").text());
          data.addProperty("is_leader", reply.field("role").text().equals("leader"));
          data.addProperty("leader", reply.field("leader_id").text());
          data.addProperty("term", reply.field("term").number());
          data.addProperty("index", reply.field("commit_index").number());
          return Responses.success(data);
        });
  }

  static CompletableFuture<FullHttpResponse> leader(ApiRequest request, GateClient client) {
    return leaderOf(group(request), client).thenApply(Responses::success);
  }

  static CompletableFuture<FullHttpResponse> nodeLeader(ApiRequest request, GateClient client) {
    return leaderOf(group(request), client)
        .thenApply(body -> Responses.counted(client.map(), body, 1, List.of()));
  }

  /**
   * Reports the node's health. Health probes rely on the HTTP status code, so the code depends only
   * on whether the meta group has a leader.
   */
  static CompletableFuture<FullHttpResponse> nodeHealth(ApiRequest request, GateClient client) {
    return leaderOf(GroupInfo.META, client)
        .thenCompose(body -> {
          CompletableFuture<ClusterStatus> status = new CompletableFuture<>();
          client.loop().clusterClient().admin().askStatus(status::complete);
          client.loop().wake();
          return status.thenApply(cluster -> {
            Verdict.Level level = client.loop().clients().health().verdict(cluster).level();
            body.addProperty("healthy", level != Verdict.Level.DOWN);
            body.addProperty("level", level.word());
            return Responses.counted(client.map(), body, 1, List.of());
          });
        });
  }

  private static CompletableFuture<JsonObject> leaderOf(long group, GateClient client) {
    return client
        .call(words("LEADER", group))
        .thenApply(reply -> {
          if (reply.field("leader_id").isNil()) {
            throw new ApiException(503, "No leader elected", "retry when a majority is up");
          }
          JsonObject data = new JsonObject();
          data.addProperty("leader", reply.field("leader_id").text());
          return data;
        });
  }

  static CompletableFuture<FullHttpResponse> members(ApiRequest request, GateClient client) {
    return client
        .call(words("NODES"))
        .thenApply(reply -> {
          JsonArray members = new JsonArray();
          reply.field("nodes").elements().forEach(node -> members.add(member(node)));
          JsonObject body = new JsonObject();
          body.add("members", members);
          return Responses.counted(client.map(), body, members.size(), List.of());
        });
  }

  private static JsonObject member(CommandReply node) {
    int port = (int) node.field("cluster_port").number();
    JsonObject member = new JsonObject();
    member.addProperty("id", node.field("node_id").text());
    member.addProperty("address", NetUtil.toSocketAddressString(node.field("host").text(), port));
    member.addProperty("is_leader", node.field("role").text().equals("LEADER"));
    for (String name : List.of("state", "intent", "zone")) {
      member.addProperty(name, node.field(name).text());
    }
    return member;
  }

  static CompletableFuture<FullHttpResponse> transfer(ApiRequest request, GateClient client) {
    request.readFields();
    client.requirePermission("nodes");
    NodeInfo target = member(client.map(), request.text("target"), "target");
    checkAddress(target, request.text("address"));
    return client
        .call(words("FAILOVER", group(request), "TO", target.id()))
        .handle((_, thrown) -> {
          if (thrown == null) {
            return Responses.success("Leadership transfer initiated");
          }
          ApiException error = ApiException.causeOf(thrown);
          throw error.status().code() == 503
              ? new ApiException(503, "Not leader", error.error())
              : error;
        });
  }

  static CompletableFuture<FullHttpResponse> join(ApiRequest request, GateClient client) {
    request.readFields();
    client.requirePermission("nodes");
    String leader = request.text("leader");
    if (!leader.isEmpty() && client.map().nodes().stream().noneMatch(node -> isAt(node, leader))) {
      throw new ApiException(
          409,
          "no node of this cluster is at "
              + quoted(leader)
              + "; /api/v1/cluster/members lists the addresses");
    }
    if (!leader.isEmpty() && request.text("node_id").isEmpty()) {
      // Without a node_id the request refers to this process, which already joined the leader's
      // cluster when it started.
      return completedFuture(Responses.success("Successfully added node " + SELF));
    }
    return add(client, request.text("node_id"), request.text("address"));
  }

  static CompletableFuture<FullHttpResponse> addNode(ApiRequest request, GateClient client) {
    JsonObject body = request.json("node_id", "address");
    client.requirePermission("nodes");
    return add(client, ApiRequest.scalar(body, "node_id"), ApiRequest.scalar(body, "address"));
  }

  /**
   * Adds a node. A node asks to join by itself when it starts, so this method only waits until the
   * node is in the map, and reactivates it if it was leaving.
   */
  private static CompletableFuture<FullHttpResponse> add(
      GateClient client, String name, String address) {
    int id = nodeId(name, "node_id");
    return await(client, JOIN_POLLS, () -> client.map().node(id) != null)
        .thenCompose(joined -> {
          if (!joined) {
            throw new ApiException(
                409,
                "node %s has not asked to join; start it with node.id=%d and cluster.seeds=%s"
                    .formatted(name, id, address(client.map().nodes().getFirst())));
          }
          checkAddress(client.map().node(id), address);
          return client.call(words("NODE", "RECOMMISSION", id));
        })
        .thenApply(_ -> Responses.success("Successfully added node " + name));
  }

  /** Moves the node's replicas away, then removes it. If that takes long, the client asks again. */
  static CompletableFuture<FullHttpResponse> removeNode(ApiRequest request, GateClient client) {
    JsonObject body = request.json("node_id", "address");
    client.requirePermission("nodes");
    String name = ApiRequest.scalar(body, "node_id");
    if (name.equals(SELF)) {
      throw new ApiException(400, "cannot remove self from cluster", "stop the router instead");
    }
    NodeInfo node = member(client.map(), name, "node_id");
    checkAddress(node, ApiRequest.scalar(body, "address"));
    int id = node.id();
    client.requirePermission("node|remove", "REMOVE", id);
    BooleanSupplier isEmpty =
        () -> client.map().groups().stream().allMatch(group -> group.replicaOn(id) == null);
    FullHttpResponse removed = Responses.success("Successfully removed node " + name);
    if (isEmpty.getAsBoolean()) {
      return client.call(words("NODE", "REMOVE", id)).thenApply(_ -> removed);
    }
    FullHttpResponse leaving =
        Responses.success("Node " + name + " is handing over its replicas; repeat this request")
            .setStatus(HttpResponseStatus.ACCEPTED);
    return client
        .call(words("NODE", "DECOMMISSION", id))
        .thenCompose(_ ->
            await(client, REMOVAL_POLLS, isEmpty)
                .thenCompose(_ -> client.call(words("NODE", "REMOVE", id)))
                // The node is already marked as leaving. An error response would wrongly claim
                // that nothing has changed.
                .handle((_, e) -> e == null || client.map().node(id) == null ? removed : leaving));
  }

  /** Completes with whether the condition became true within {@code polls} polls. */
  private static CompletableFuture<Boolean> await(
      GateClient client, int polls, BooleanSupplier condition) {
    boolean holds = condition.getAsBoolean();
    if (holds || polls == 0 || client.loop().isStopping()) {
      return completedFuture(holds);
    }
    CompletableFuture<Boolean> waited = new CompletableFuture<>();
    client.loop().later(POLL_NANOS, () -> waited.complete(true));
    return waited.thenCompose(_ -> await(client, polls - 1, condition));
  }

  private static long group(ApiRequest request) {
    return request.number("group", 0, GroupInfo.ID_MAX, GroupInfo.META);
  }

  private static int nodeId(String name, String field) {
    if (!name.matches("(?i)(node)?[1-9][0-9]{0,8}")) {
      throw new ApiException(400, field + " must name a node, as node2 or 2, not " + quoted(name));
    }
    return Integer.parseInt(name.replaceFirst("(?i)node", ""));
  }

  private static NodeInfo member(ClusterMap map, String name, String field) {
    NodeInfo node = map.node(nodeId(name, field));
    if (node == null) {
      throw new ApiException(
          404, "no such node " + quoted(name) + "; /api/v1/cluster/members lists the nodes");
    }
    return node;
  }

  private static void checkAddress(NodeInfo node, String address) {
    if (!address.isEmpty() && !isAt(node, address)) {
      throw new ApiException(
          409, "node" + node.id() + " is at " + address(node) + ", not at " + quoted(address));
    }
  }

  private static boolean isAt(NodeInfo node, String address) {
    String bare = address.replaceFirst("^https?://", "").replaceFirst("^localhost:", "127.0.0.1:");
    return address(node).equals(bare) || address(node).equals(address);
  }

  private static String address(NodeInfo node) {
    return NetUtil.toSocketAddressString(node.host(), node.port());
  }
}
