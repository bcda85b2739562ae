package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.Places;
import java.nio.file.Path;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** Checks the properties of the Maven build that the launcher script relies on. */
final class BuildTest {
  private static final Path POM = Places.launcher().getParent().resolveSibling("pom.xml");

  /** Surefire ignores {@code -Dmaven.test.skip} in an execution that sets its own {@code skip}. */
  @Test
  void aBuildWithoutTestsRunsNoneThatWereCompiledEarlier() throws XPathExpressionException {
    String skip = text("//*[*='default-test']//*[local-name()='skip']");
    String property = skip.replaceAll("[${}]", "");
    assertEquals("${maven.test.skip}", text("/*/*/*[local-name()='" + property + "']"));
  }

  private static String text(String path) throws XPathExpressionException {
    return XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluate(path, new InputSource(POM.toUri().toString()));
  }
}
