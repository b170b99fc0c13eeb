package adapter;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.AssertionFailedError;

/**
 * Runs the integration tests of one class, and writes one line of JSON for each result and then the line "end". Stack
 * traces and the logs of a failed test's nodes go to standard output.
 *
 * Arguments: the result file, the class, and a regex for the names of its methods.
 */
public final class Main implements TestExecutionListener, PostDiscoveryFilter {
  private static final int MAX_MESSAGE_LENGTH = 300;
  /** Tests of the tools replace System.out. */
  private static final PrintStream LOG = System.out;

  /** Changes whenever a test ends. */
  static volatile int testNumber;
  static String className;

  private final PrintStream results;
  private final String methods;
  private long startedMs;

  private Main(PrintStream results, String methods) {
    this.results = results;
    this.methods = methods;
  }

  public static void main(String[] args) throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(KtsNode::killAll));
    className = args[1];
    var main = new Main(new PrintStream(args[0], StandardCharsets.UTF_8), args[2]);
    var request = LauncherDiscoveryRequestBuilder.request()
        .selectors(DiscoverySelectors.selectClass(className))
        .filters(main)
        .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
        .configurationParameter("junit.jupiter.execution.timeout.default", "360s")
        .build();
    LauncherFactory.create().execute(request, main);
    main.results.println("end");
    // A failed test can leave client threads running.
    System.exit(0);
  }

  /** Leaves out the unit tests of classes that mark their integration tests with an annotation. */
  @Override
  public FilterResult apply(TestDescriptor test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource source)) return FilterResult.includedIf(true);
    boolean isUnitTest = !hasClusterAnnotation(source.getJavaMethod())
        && Arrays.stream(source.getJavaClass().getMethods()).anyMatch(Main::hasClusterAnnotation);
    return FilterResult.includedIf(!isUnitTest && source.getMethodName().matches(methods));
  }

  private static boolean hasClusterAnnotation(Method method) {
    return Arrays.stream(method.getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getSimpleName().startsWith("Cluster"));
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    startedMs = System.currentTimeMillis();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    KtsNode.killAll();
    var unsupported = Unsupported.takeFirst();
    var adapterError = KtsNode.firstCrash().or(() -> unsupported);
    var error = adapterError.or(result::getThrowable).orElse(null);
    if (error != null) {
      boolean isAborted = adapterError.isEmpty() && result.getStatus() == TestExecutionResult.Status.ABORTED;
      report(test, isAborted ? "skipped" : "failed", summary(error));
      LOG.println("=== " + test.getUniqueId() + " " + test.getDisplayName());
      error.printStackTrace(LOG);
      for (var node : KtsNode.all()) node.printLogs(LOG);
    } else if (test.isTest()) {
      // A test that starts no node says nothing about kts.
      boolean usedNodes = Patch.ON_KAFKA || KtsNode.all().stream().anyMatch(KtsNode::wasStarted);
      report(test, usedNodes ? "passed" : "skipped", "");
    }
    testNumber++;
    KtsNode.forgetAll();
    Patch.KeyPairs.rewind();
  }

  private void report(TestIdentifier test, String status, String message) {
    var segment = test.getUniqueIdObject().getLastSegment().getValue();
    results.println(new ObjectMapper().createObjectNode()
        .put("method", test.getSource().orElse(null) instanceof MethodSource source ? source.getMethodName() : "")
        .put("invocation", segment.startsWith("#") ? Integer.parseInt(segment.substring(1)) : 1)
        .put("status", status)
        .put("message", message)
        .put("durationMs", System.currentTimeMillis() - startedMs));
  }

  /** Describes the root cause in one line. For two long values, it shows where they begin to differ. */
  private static String summary(Throwable error) {
    if (error.getCause() != null && !(error instanceof AssertionFailedError)) return summary(error.getCause());
    var text = (error instanceof AssertionError ? "" : error.getClass().getSimpleName() + ": ") + error.getMessage();
    if (text.length() > MAX_MESSAGE_LENGTH && error instanceof AssertionFailedError pair && pair.isExpectedDefined()) {
      var expected = pair.getExpected().getStringRepresentation();
      var actual = pair.getActual().getStringRepresentation();
      int from = Math.max(0, Arrays.mismatch(expected.toCharArray(), actual.toCharArray()) - 50);
      text = "expected: <" + slice(expected, from, 130) + "> but was: <" + slice(actual, from, 130) + ">";
    }
    return slice(text, 0, MAX_MESSAGE_LENGTH).replaceAll("\\s+", " ");
  }

  private static String slice(String text, int from, int length) {
    return text.substring(from, Math.min(text.length(), from + length));
  }
}
