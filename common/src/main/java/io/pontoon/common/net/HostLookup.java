package io.pontoon.common.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up host names on threads of its own: a name server that is slow or gone takes seconds to
 * fail, and an event loop that waited for it would miss heartbeats. Any thread.
 */
final class HostLookup {
  private static final Logger log = LoggerFactory.getLogger(HostLookup.class);

  /** Names that a dead name server keeps waiting at the same time; others queue behind them. */
  private static final int THREADS = 8;

  private static final int IDLE_SECONDS = 10;
  private static final int UNKNOWN_MAX = 1_000;

  /**
   * How long the JVM itself may remember what it found, or did not find. It would be 30 and 10
   * seconds; but a container that is restarted has another address behind its old name.
   */
  private static final String CACHE_SECONDS = "1";

  static {
    // The JVM reads them when it looks up its first name. Who has set the first knows why.
    if (Security.getProperty("networkaddress.cache.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", CACHE_SECONDS);
    }
    Security.setProperty("networkaddress.cache.negative.ttl", CACHE_SECONDS);
  }

  /** The system's way: hosts file, then name servers. */
  static final HostLookup SYSTEM = new HostLookup(InetAddress::getAllByName);

  /** Finds the addresses of a host, and may take long. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  private final Resolver resolver;
  private final ThreadPoolExecutor threads;

  /** Lookups under way: who asks for the same name meanwhile gets the same result. */
  private final Map<String, CompletableFuture<InetAddress[]>> asked = new ConcurrentHashMap<>();

  /** Names that were not found the last time; each is logged once. */
  private final Set<String> unknown = ConcurrentHashMap.newKeySet();

  /** The unknown names about which no name server has answered. */
  private final Set<String> unanswered = ConcurrentHashMap.newKeySet();

  HostLookup(Resolver resolver) {
    this.resolver = resolver;
    this.threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // at most one entry for each name
            work -> {
              Thread thread = new Thread(work, "host-lookup");
              thread.setDaemon(true);
              return thread;
            });
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * The addresses that a host has now, at least one; completed on another thread, with an {@link
   * UnknownHostException} when there are none.
   */
  CompletableFuture<InetAddress[]> find(String host) {
    CompletableFuture<InetAddress[]> mine = new CompletableFuture<>();
    CompletableFuture<InetAddress[]> others = asked.putIfAbsent(host, mine);
    if (others != null) {
      return others;
    }
    threads.execute(() -> look(host, mine));
    return mine;
  }

  /** Whether the last lookup failed for lack of a name server, so that the host may exist. */
  boolean isUnanswered(String host) {
    return unanswered.contains(host);
  }

  /** Only the text of glibc or musl shows EAI_AGAIN. A cached failure has just the host's name. */
  private void classify(String host, String reason) {
    if (reason.contains("Temporary failure") || reason.contains("Try again")) {
      if (unanswered.size() < UNKNOWN_MAX) {
        unanswered.add(host);
      }
    } else if (!reason.equals(host)) {
      unanswered.remove(host);
    }
  }

  private void look(String host, CompletableFuture<InetAddress[]> result) {
    try {
      InetAddress[] found = resolver.addresses(host);
      asked.remove(host);
      unanswered.remove(host);
      if (unknown.remove(host)) {
        log.info("host {} resolves again", host);
      }
      result.complete(found);
    } catch (UnknownHostException | RuntimeException failed) {
      asked.remove(host);
      classify(host, String.valueOf(failed.getMessage()));
      if (unknown.size() < UNKNOWN_MAX && unknown.add(host)) {
        log.warn("cannot resolve host {}: {}", host, failed.getMessage());
      }
      result.completeExceptionally(failed);
    }
  }
}
