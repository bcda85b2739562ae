package io.pontoon.router.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.util.NetUtil;
import io.pontoon.common.config.LimitConfig;
import io.pontoon.common.config.Quota;
import io.pontoon.common.config.QuotaOverride;
import io.pontoon.common.config.RouterConfig;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;

/**
 * The accounts of all users and addresses that have a quota, shared by the loops of one router. An
 * account outlives its connections, or connecting again would fill its buckets. Any thread.
 *
 * <p>Accounts with connections weigh nothing, so Caffeine never evicts them; {@code
 * router.max-clients} bounds their number.
 */
final class Accounts {
  /** Accounts without a connection that are kept: about 400 bytes each. */
  static final int IDLE_MAX = 20_000;

  private record Key(Scope scope, String name) {}

  private final Quota ofUsers;
  private final Quota ofAddresses;
  private final List<QuotaOverride> overrides;
  private final long burstMillis;
  private final Cache<Key, Account> table =
      Caffeine.newBuilder()
          .maximumWeight(IDLE_MAX)
          .weigher((Key key, Account account) -> account.connections.get() > 0 ? 0 : 1)
          .executor(Runnable::run)
          .build();

  Accounts(RouterConfig config) {
    this.ofUsers = LimitConfig.USER.in(config);
    this.ofAddresses = LimitConfig.ADDRESS.in(config);
    this.overrides = config.get(LimitConfig.OVERRIDES);
    this.burstMillis = config.get(LimitConfig.BURST);
  }

  /** Whether anybody may have a quota. */
  boolean areLimited() {
    return !ofUsers.equals(Quota.NONE) || !ofAddresses.equals(Quota.NONE) || !overrides.isEmpty();
  }

  Quota quotaOf(String user) {
    return overridden(ofUsers, each -> user.equals(each.user()));
  }

  /** {@code address}: null for a client that has none, as in a simulation. */
  Quota quotaOf(InetAddress address) {
    return overridden(
        ofAddresses,
        each -> address != null && each.network() != null && each.network().contains(address));
  }

  private Quota overridden(Quota usual, Predicate<QuotaOverride> fits) {
    return overrides.stream().filter(fits).findFirst().map(own -> own.over(usual)).orElse(usual);
  }

  static String name(InetAddress address) {
    return address == null ? "unknown" : NetUtil.toAddressString(address);
  }

  /** Counts a connection; returns its account, or null when that has as many as it may. */
  Account join(Scope scope, String name, Quota quota, long now) {
    Account[] joined = {null};
    table
        .asMap()
        .compute(
            new Key(scope, name),
            (key, known) -> {
              Account account =
                  known != null ? known : new Account(scope, name, quota, burstMillis, now);
              if (quota.connections() == 0 || account.connections.get() < quota.connections()) {
                account.connections.incrementAndGet();
                joined[0] = account;
              }
              return account;
            });
    return joined[0];
  }

  /** Takes a {@link #join} back. Within the table, so that the account is weighed anew. */
  void leave(Account account) {
    table
        .asMap()
        .compute(
            new Key(account.scope, account.name),
            (key, known) -> {
              account.connections.decrementAndGet();
              return known;
            });
  }

  long size() {
    return table.estimatedSize();
  }
}
