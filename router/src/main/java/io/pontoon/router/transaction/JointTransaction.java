package io.pontoon.router.transaction;

import io.pontoon.router.cluster.Failure;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.TransactionQueue.Batch;
import java.util.List;

/** Transactions that are carried out as one, mostly a single one, through all their attempts. */
final class JointTransaction {
  static final Failure TOO_LARGE =
      new Failure(
          Failure.Kind.TOO_LARGE,
          "ERR the transaction is larger than 16 MiB in one shard group, the most that one may"
              + " bring");

  private final TransactionCoordinator coordinator;
  private final TransactionContext context;

  /** Null when others may pass it in the queue. */
  private final Batch<ClientTransaction> batch;

  private List<ClientTransaction> members;

  /** Whether the groups are asked one after the other. */
  private boolean inOrder;

  private boolean ended;

  JointTransaction(TransactionCoordinator coordinator, Batch<ClientTransaction> batch) {
    this(coordinator, batch, batch.members());
  }

  JointTransaction(TransactionCoordinator coordinator, ClientTransaction alone) {
    this(coordinator, null, List.of(alone));
  }

  private JointTransaction(
      TransactionCoordinator coordinator,
      Batch<ClientTransaction> batch,
      List<ClientTransaction> members) {
    this.coordinator = coordinator;
    this.context = coordinator.context();
    this.batch = batch;
    this.members = members;
  }

  List<ClientTransaction> members() {
    return members;
  }

  boolean isInOrder() {
    return inOrder;
  }

  /** From now on the groups are asked one after the other. */
  void askInOrder() {
    inOrder = true;
  }

  ClientTransaction first() {
    return members.getFirst();
  }

  void begin() {
    TransactionParts parts = TransactionParts.none(context.routes(), first().session.groups());
    members.forEach(each -> each.addTo(parts));
    begin(parts);
  }

  void begin(TransactionParts parts) {
    if (members.size() > 1 && (parts.carriesData() || !parts.fits())) {
      split();
      return;
    }
    first().staging = null;
    if (parts.carriesData()) {
      first().plan(parts);
    }
    first().remember(parts);
    if (!parts.fits()) {
      first().sink.onError(TOO_LARGE);
      end();
      return;
    }
    new Attempt(context, coordinator.endings(), this, parts).begin();
  }

  /** Each begins anew by itself. */
  private void split() {
    for (ClientTransaction each : members) {
      new JointTransaction(coordinator, each).begin();
    }
    end();
  }

  /** Begins again after a while, without those whose deadline has passed. */
  void beginLater(long nanos, String why) {
    long then = context.loop.now() + nanos;
    List<ClientTransaction> late = members.stream().filter(each -> then >= each.deadline).toList();
    members = members.stream().filter(each -> then < each.deadline).toList();
    late.forEach(each -> each.sink.onError(Failure.of(why)));
    if (members.isEmpty()) {
      end();
      return;
    }
    context.loop.later(nanos, this::begin);
  }

  void granted() {
    members.forEach(each -> each.session.granted());
  }

  void failed(Failure error) {
    if (first().stagesAfter(error)) {
      context.loop.later(0, this::begin);
    } else if (members.size() == 1) {
      first().failed(error);
      end();
    } else {
      split(); // perhaps only one of them is to blame
    }
  }

  /** Whoever has waited for the same keys may begin. */
  void end() {
    if (batch != null && !ended) {
      ended = true;
      coordinator.ended(batch);
    }
  }
}
