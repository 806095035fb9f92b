package dev.koi.house;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;

/** The classes of all modules. They are read once for all tests, because that takes seconds. */
final class CompiledClasses {

  static final JavaClasses ALL = read();

  private CompiledClasses() {}

  /** By folder, because wire has generated classes in the packages of core. */
  static JavaClasses of(String module) {
    Path folder = House.here().classes(module);
    JavaClasses classes =
        ALL.that(
            describe(
                "are in " + module,
                type -> Path.of(type.getSource().orElseThrow().getUri()).startsWith(folder)));
    assertThat(classes).isNotEmpty();
    return classes;
  }

  private static JavaClasses read() {
    List<Path> folders = House.MODULES.stream().map(House.here()::classes).toList();
    assertThat(folders).allSatisfy(folder -> assertThat(folder).isDirectory());
    return new ClassFileImporter().importPaths(folders);
  }
}
