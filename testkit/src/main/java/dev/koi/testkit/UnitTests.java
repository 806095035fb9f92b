package dev.koi.testkit;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.nio.file.Path;
import java.util.Set;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the compiled tests of the module in the working directory, without Maven, so that {@code
 * bin/test} can run modules side by side after one build.
 *
 * <p>Arguments: a JUnit tag expression, and a regular expression for the class names.
 */
public final class UnitTests {

  private UnitTests() {}

  public static void main(String[] arguments) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClasspathRoots(Set.of(Path.of("target/test-classes"))))
            .filters(TagFilter.includeTags(arguments[0]), includeClassNamePatterns(arguments[1]))
            // Without a database no run depends on the failures of an earlier one.
            .configurationParameter("jqwik.database", "")
            .configurationParameter("jqwik.reporting.onlyfailures", "true")
            .build();
    var results = new ResultPrinter(System.out);
    LauncherFactory.create().execute(request, results);
    System.exit(results.hasFailures() ? 1 : 0);
  }
}
