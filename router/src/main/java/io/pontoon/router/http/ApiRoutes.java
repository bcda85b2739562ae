package io.pontoon.router.http;

import static io.pontoon.router.http.Route.Form.COUNTED;
import static io.pontoon.router.http.Route.Form.PLAIN;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The operations of the REST API. {@code openapi.json} describes the same; a test compares them.
 */
@NullMarked
final class ApiRoutes {
  private static final String READ = "consistency encoding key_encoding";
  private static final String WRITE = READ + " ttl";
  private static final String DELETE = "consistency key_encoding error_on_not_exists";
  private static final String SCAN = READ + " prefix limit cursor";
  private static final String TRANSFER = "target address group";

  static final List<Route> ALL =
      List.of(
          route("GET get/{key}", PLAIN, READ, KeyApi::get),
          route("POST set", PLAIN, WRITE, KeyApi::set),
          route("DELETE delete/{key}", PLAIN, "consistency", KeyApi::delete),
          route("GET keys/{key}", COUNTED, READ, KeyApi::getCounted),
          route("PUT keys/{key}", COUNTED, WRITE, KeyApi::put),
          route("DELETE keys/{key}", COUNTED, DELETE, KeyApi::deleteCounted),
          route("GET key", COUNTED, "name " + READ, KeyApi::getCounted),
          route("PUT key", COUNTED, "name " + WRITE, KeyApi::put),
          route("DELETE key", COUNTED, "name " + DELETE, KeyApi::deleteCounted),
          route("GET keys", PLAIN, SCAN, KeyScan::run),
          route("GET scan", PLAIN, SCAN, KeyScan::run),
          route("POST keys", COUNTED, WRITE, KeyApi::getOrSetBatch),
          route("PUT keys", COUNTED, WRITE, KeyApi::setBatch),
          route("DELETE keys", COUNTED, DELETE, KeyApi::deleteBatch),
          route("POST batch/get", COUNTED, READ, KeyApi::getBatch),
          route("POST batch/set", COUNTED, WRITE, KeyApi::setBatch),
          route("POST batch/delete", COUNTED, DELETE, KeyApi::deleteBatch),
          route("GET cluster/status", PLAIN, "", ClusterApi::status),
          route("GET cluster/leader", PLAIN, "group", ClusterApi::leader),
          route("GET cluster/members", COUNTED, "", ClusterApi::members),
          route("POST cluster/transfer-leadership", PLAIN, TRANSFER, ClusterApi::transfer),
          route("POST cluster/join", PLAIN, "leader node_id address", ClusterApi::join),
          route("POST cluster/add-node", PLAIN, "", ClusterApi::addNode),
          route("POST cluster/remove-node", PLAIN, "", ClusterApi::removeNode),
          route("GET node/health", COUNTED, "", ClusterApi::nodeHealth),
          route("GET node/leader", COUNTED, "group", ClusterApi::nodeLeader),
          route("POST node/transfer-leadership", PLAIN, TRANSFER, ClusterApi::transfer),
          route("GET openapi.json", PLAIN, "", Resources.file("openapi.json", ApiRequest.JSON)));

  private ApiRoutes() {}

  private static Route route(
      String line, Route.Form form, String parameters, Route.Operation operation) {
    String[] words = line.split(" ", 2);
    List<String> names = parameters.isEmpty() ? List.of() : List.of(parameters.split(" ", -1));
    return new Route(words[0], "/api/v1/" + words[1], form, names, operation);
  }
}
