package io.pontoon.tests.harness;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Gives tests the cluster that all suites of a run share (a start costs seconds; there is one for
 * each number of groups, see {@link ForEachGroupCount}), healed and emptied before each test, and
 * attaches its logs to a failure. A test fails if a process dies unasked. With {@code
 * -Dpontoon.target=redis-server} a real redis-server stands in its place: what Redis itself fails
 * is a fault of the suite.
 */
public final class TargetExtension
    implements BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ClassTemplateInvocationContextProvider,
        ParameterResolver,
        TestExecutionExceptionHandler {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(TargetExtension.class);
  private static final String GROUPS = "groups";
  private static final int USUAL_GROUPS = 6;

  /** The resource that such a test locks: they take turns. */
  public static final String LOCK = "the shared cluster";

  /**
   * {@code router.deadline}: nothing fails only since the machine does much else. Who wants to see
   * what is said at the deadline starts a cluster with a shorter one.
   */
  private static final String DEADLINE = "60s";

  private static final boolean CONTROL =
      "redis-server".equals(System.getProperty("pontoon.target"));

  private static int groups(ExtensionContext context) {
    return context.getStore(NAMESPACE).getOrDefault(GROUPS, Integer.class, USUAL_GROUPS);
  }

  private static Target shared(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(groups(context), TargetExtension::start, Target.class);
  }

  /**
   * One group gets one node: replication is tested on the other cluster, and processes cost time.
   */
  private static Target start(int groups) {
    return CONTROL
        ? RedisServer.installed()
        : TestCluster.start(
                Places.launcher(),
                TestLanes.ofSharedCluster(groups),
                groups == 1 ? 1 : 3,
                groups,
                "--set",
                "router.deadline=" + DEADLINE,
                "--set",
                "placement.pins=manual")
            .revealingLeaks();
  }

  @Override
  public boolean supportsClassTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<Invocation> provideClassTemplateInvocationContexts(ExtensionContext context) {
    return GroupCounts.all().stream().limit(CONTROL ? 1 : Long.MAX_VALUE).map(Invocation::new);
  }

  /** One run of a test class. */
  public record Invocation(int groups) implements ClassTemplateInvocationContext {
    @Override
    public String getDisplayName(int index) {
      return "groups: " + groups;
    }

    @Override
    public void prepareInvocation(ExtensionContext context) {
      context.getStore(NAMESPACE).put(GROUPS, groups);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    Target target = shared(context);
    if (List.of(context.getRequiredTestMethod().getParameterTypes()).contains(TestCluster.class)) {
      Assumptions.assumeTrue(target instanceof TestCluster, "needs a cluster");
    }
    if (target instanceof TestCluster cluster) {
      try {
        cluster.heal();
      } catch (AssertionError | UncheckedIOException broken) {
        // This test reports what an earlier one left behind, and the next gets a fresh cluster.
        context.getRoot().getStore(NAMESPACE).remove(groups(context));
        try (cluster) {
          throw new AssertionError("the shared cluster is broken" + cluster.logs(), broken);
        }
      }
    }
    try (RespConnection connection = target.connect()) {
      Reply flushed = connection.call("FLUSHALL");
      if (flushed.isError()) {
        throw new AssertionError("FLUSHALL: " + flushed);
      }
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (context.getRoot().getStore(NAMESPACE).get(groups(context)) instanceof TestCluster cluster) {
      cluster.assertNoDeaths();
    }
  }

  /** Until the next class it sleeps: an idle cluster, too, costs a sixth of a processor. */
  @Override
  public void afterAll(ExtensionContext context) {
    for (int groups :
        Stream.concat(Stream.of(USUAL_GROUPS), GroupCounts.all().stream()).distinct().toList()) {
      if (context.getRoot().getStore(NAMESPACE).get(groups) instanceof TestCluster cluster) {
        cluster.pauseAll();
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == Target.class || type == TestCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return shared(context);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    if (!(failure instanceof org.opentest4j.TestAbortedException)) {
      failure.addSuppressed(new Logs("groups: " + groups(context) + shared(context).logs()));
    }
    throw failure;
  }
}
