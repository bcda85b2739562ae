package io.pontoon.router.request;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.acl.User;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.auth.Account;
import io.pontoon.router.auth.Login;
import io.pontoon.router.auth.UserDirectory;
import io.pontoon.router.auth.UsersUpdate;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.ClientState.Standing;
import io.pontoon.router.request.state.EarlyLogin;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Which user each connection is: when it comes, when it logs in, and when the users change. One for
 * each loop.
 */
public final class Logins {
  private static final String PROTECTED_MODE =
      "DENIED Pontoon is running in protected mode because protected mode is enabled and no"
          + " password is set for the default user. In this mode connections are only accepted from"
          + " the loopback interface. Set a password, by the setting requirepass or aclfile, or"
          + " from loopback by CONFIG SET requirepass. Or, where nobody else can reach this port,"
          + " start with protected-mode=no, or send CONFIG SET protected-mode no from loopback.";
  private static final long RETRY_NANOS = 20_000_000;
  private static final long RETRY_MAX_NANOS = 250_000_000;

  /** Just below Lettuce's timeout of 60 s, so that the application learns the cause. */
  private static final long LOGIN_WAIT_NANOS = 55_000_000_000L;

  /** The wait for the map before start values answer a login. Libraries wait a second or more. */
  private static final long START_NANOS = 400_000_000;

  private final RouterLoop loop;
  private final AccessControl access;
  private final Authorization authorization;

  Logins(RouterLoop loop, AccessControl access, Authorization authorization) {
    this.loop = loop;
    this.access = access;
    this.authorization = authorization;
  }

  /**
   * Makes a connection that has not logged in the user of its certificate, or else the default user
   * if that needs no password.
   */
  public void admit(ClientContext client) {
    UserDirectory.Snapshot users = access.users().current();
    ClientState state = client.state();
    if (!users.isKnown()) {
      become(client, Account.OPEN_DEFAULT, Standing.UNKNOWN);
      admitByStartValues(state);
      return;
    }
    Account anonymous = users.find(User.DEFAULT);
    Account certified = state.certificateName == null ? null : users.find(state.certificateName);
    Standing admitted = users.isAgreed() ? Standing.AUTHENTICATED : Standing.PROVISIONAL;
    if (anonymous.user().isOpen() && !client.transport().isLocal() && access.isProtected()) {
      become(client, anonymous, Standing.ANONYMOUS);
      loop.counters().refused().increment();
      loop.auditor().login(client, null, PROTECTED_MODE);
      client.fail(client.pendingReply(0), PROTECTED_MODE);
      client.closeWhenWritten();
    } else if (certified != null && certified.user().enabled()) {
      become(client, certified, admitted);
      loop.auditor().login(client, certified.user().name(), null);
    } else {
      become(client, anonymous, anonymous.user().isOpen() ? admitted : Standing.ANONYMOUS);
    }
  }

  private void admitByStartValues(ClientState state) {
    Account certified =
        state.certificateName == null ? null : access.startAccount(state.certificateName);
    Account anonymous =
        Objects.requireNonNullElse(access.startAccount(User.DEFAULT), Account.OPEN_DEFAULT);
    if (certified != null && certified.user().enabled()) {
      state.earlyLogin = new EarlyLogin(certified.user(), null, 0);
    } else if (access.hasStartValues() && anonymous.user().isOpen()) {
      state.earlyLogin = new EarlyLogin(anonymous.user(), null, 0);
    }
  }

  private void become(ClientContext client, Account account, Standing standing) {
    client.state().become(account, standing);
    client.transport().limitInput(standing == Standing.ANONYMOUS);
  }

  /** {@code AUTH}: {@code then} gets null or the error. After an error the client is who it was. */
  public void logIn(ClientContext client, String name, byte[] password, Consumer<String> then) {
    long deadline = loop.now() + loop.clusterClient().deadline();
    Consumer<Failure> refused = error -> then.accept(refuse(client, name, error));
    Consumer<Account> accepted = account -> then.accept(accept(client, account));
    WaitingLogin byCluster = new WaitingLogin(client, name, password, accepted, refused);
    if (areKnown() || access.startAccount(name) == null) {
      byCluster.run();
      return;
    }
    // Some libraries give up for good if their first login fails, so start values may answer it.
    Consumer<Account> acceptedEarly =
        account -> {
          if (access.users().current().isKnown()) {
            byCluster.run();
          } else {
            client.state().earlyLogin = new EarlyLogin(account.user(), password, deadline);
            then.accept(null);
          }
        };
    Login early = login(client, name, password, acceptedEarly, _ -> byCluster.run());
    long patience = Math.min(START_NANOS, loop.clusterClient().deadline());
    whenKnown(byCluster, _ -> early.beginByStartValues(), loop.now() + patience);
  }

  /**
   * A login that waits until the cluster's current users are known. A RESP client waits much longer
   * than for a command, because some libraries give up after a failed login. The others time out
   * and reconnect by themselves.
   */
  private final class WaitingLogin implements Runnable {
    private final ClientContext client;
    private final Login login;
    private final Consumer<Failure> refused;
    private final long began = loop.now();

    WaitingLogin(
        ClientContext client,
        String name,
        byte[] password,
        Consumer<Account> accepted,
        Consumer<Failure> refused) {
      this.client = client;
      this.refused = refused;
      this.login =
          login(client, name, password, accepted, error -> refuse(error, access.users().current()));
    }

    @Override
    public void run() {
      if (areKnown()) {
        login.begin();
      } else if (!waits(this)) {
        refused.accept(Failure.of(Routing.NO_MAP));
      }
    }

    /** The first node after an outage may have missed the user or its new password. */
    private void refuse(Failure error, UserDirectory.Snapshot checked) {
      if (checked != access.users().current()) {
        login.begin();
      } else if (!error.is(Failure.Kind.WRONGPASS)
          || !loop.clusterClient().mayHaveOldMap(loop.now())
          || !waits(() -> refuse(error, checked))) {
        refused.accept(error);
      }
    }

    /** Schedules another attempt, unless the client has waited long enough. */
    private boolean waits(Runnable again) {
      ClientTransport transport = client.transport();
      boolean waitsLong = transport.protocol().equals("resp") && !transport.hasGivenUp();
      long waited = loop.now() - began;
      if (waited >= Math.max(waitsLong ? LOGIN_WAIT_NANOS : 0, loop.clusterClient().deadline())) {
        return false;
      }
      loop.later(Math.clamp(waited / 10, RETRY_NANOS, RETRY_MAX_NANOS), again);
      return true;
    }
  }

  private Login login(
      ClientContext client,
      String name,
      byte[] password,
      Consumer<Account> accepted,
      Consumer<Failure> refused) {
    String host = client.state().host();
    return new Login(access, loop.waking(), host, name, password, accepted, refused);
  }

  /** The password is right. Returns null, or the error if the user has too many connections. */
  private String accept(ClientContext client, Account account) {
    boolean agreed = access.users().current().isAgreed() || !account.user().noPass();
    String tooMany = client.admission().logIn(account.user().name());
    if (tooMany == null) {
      become(client, account, agreed ? Standing.AUTHENTICATED : Standing.PROVISIONAL);
    }
    loop.auditor().login(client, account.user().name(), tooMany);
    return tooMany;
  }

  /** Records a failed login, and returns its error. */
  private String refuse(ClientContext client, String name, Failure error) {
    if (error.is(Failure.Kind.WRONGPASS)) {
      authorization.loginFailed(client, name);
    }
    UserDirectory.Snapshot users = access.users().current();
    boolean exists = users.isKnown() && users.find(name) != null;
    loop.auditor().login(client, exists ? name : null, error.text());
    return error.text();
  }

  /** Repeats an early login against the cluster's users, and closes the connection if it fails. */
  private void confirm(ClientContext client, EarlyLogin early) {
    byte[] password = access.users().current().isKnown() ? early.takePassword() : null;
    if (password == null) {
      return;
    }
    String name = early.user.name();
    Consumer<Supplier<String>> finish =
        outcome -> {
          // AUTH or RESET may have replaced the login meanwhile.
          if (client.state().earlyLogin == early && !client.isClosing() && outcome.get() != null) {
            become(client, Account.OPEN_DEFAULT, Standing.ANONYMOUS);
            client.dismiss();
          }
        };
    Consumer<Failure> refused = error -> finish.accept(() -> refuse(client, name, error));
    Consumer<Account> accepted = account -> finish.accept(() -> accept(client, account));
    whenKnown(
        login(client, name, password, accepted, refused)::begin,
        error -> refused.accept(Failure.of(error)));
  }

  /** Whether a command must wait until its connection's early login is confirmed. */
  public boolean holds(ClientContext client, CommandSpec spec, Args args) {
    return isConfirmationAwaited(client) && !authorization.isHandshake(spec, args);
  }

  private boolean isConfirmationAwaited(ClientContext client) {
    EarlyLogin early = client.state().earlyLogin;
    return early != null
        && early.hasPassword()
        && (loop.now() - early.deadline < 0 || access.users().current().isKnown());
  }

  /** Stops a client for which {@link #holds} is true; then {@code command} runs. */
  public void hold(ClientContext client, Runnable command) {
    releaseLater(client, client.blocked().hold(), command);
  }

  private void releaseLater(ClientContext client, BlockedClient.Hold hold, Runnable command) {
    loop.later(
        RETRY_NANOS,
        () -> {
          if (client.isClosing()) {
            return;
          }
          if (isConfirmationAwaited(client)) {
            releaseLater(client, hold, command);
          } else {
            hold.release(command);
          }
        });
  }

  /** See {@link UsersUpdate}. */
  public void changeUsers(
      ClientContext client, Function<Users, UserChange> plan, Consumer<String> then) {
    String host = client.state().host();
    whenKnown(
        new UsersUpdate(access, loop.clusterClient(), loop.waking(), host, plan, then)::begin,
        then);
  }

  private boolean areKnown() {
    return access.users().current().isKnown() && loop.clusterClient().table() != null;
  }

  /** Runs {@code action} when the users are known; tells {@code failed} if they are not in time. */
  private void whenKnown(Runnable action, Consumer<String> failed) {
    whenKnown(action, failed, loop.now() + loop.clusterClient().deadline());
  }

  private void whenKnown(Runnable action, Consumer<String> failed, long deadline) {
    if (areKnown()) {
      action.run();
    } else if (loop.now() - deadline >= 0) {
      failed.accept(Routing.NO_MAP);
    } else {
      loop.later(RETRY_NANOS, () -> whenKnown(action, failed, deadline));
    }
  }

  /**
   * The users have changed. As in Redis, a connection stays logged in when its user is turned off
   * or gets another password, and is closed when its user is deleted.
   */
  void follow(ClientContext client) {
    ClientState state = client.state();
    if (client.isClosing() || AccessControl.isOwn(state.account())) {
      return;
    }
    if (state.earlyLogin != null && state.earlyLogin.hasPassword()) {
      confirm(client, state.earlyLogin);
      return;
    }
    Account before = state.account();
    Permissions permitted = state.permissions();
    Account now = access.users().current().find(before.user().name());
    if (state.standing() != Standing.AUTHENTICATED) {
      admit(client);
    } else if (now == null || !now.continues(before)) {
      become(client, Account.OPEN_DEFAULT, Standing.ANONYMOUS);
      client.dismiss();
      return;
    } else {
      become(client, now, Standing.AUTHENTICATED);
    }
    if (state.permissions() != permitted) {
      authorization.review(client);
    }
  }
}
