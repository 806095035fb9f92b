package dev.koi.house;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The allowed dependencies between the packages of module cli. */
@Tag("cold")
class CliPackagesTest {

  @Test
  void eachPackageUsesOnlyThoseBelowIt() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .ensureAllClassesAreContainedInArchitecture()
        .layer("main")
        .definedBy("dev.koi.cli")
        .layer("command")
        .definedBy("dev.koi.cli.command..")
        .layer("change")
        .definedBy("dev.koi.cli.change..")
        .layer("kv")
        .definedBy("dev.koi.cli.kv..")
        .layer("support")
        .definedBy("dev.koi.cli.support..")
        .layer("request")
        .definedBy("dev.koi.cli.request..")
        .layer("parse")
        .definedBy("dev.koi.cli.parse..")
        .layer("definition")
        .definedBy("dev.koi.cli.definition..")
        .layer("client")
        .definedBy("dev.koi.cli.client..")
        .layer("setup")
        .definedBy("dev.koi.cli.setup..")
        .layer("keepalived")
        .definedBy("dev.koi.cli.keepalived..")
        .layer("render")
        .definedBy("dev.koi.cli.render..")
        .whereLayer("main")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("command")
        .mayOnlyBeAccessedByLayers("main")
        .whereLayer("change")
        .mayOnlyBeAccessedByLayers("command")
        .whereLayer("kv")
        .mayOnlyBeAccessedByLayers("command")
        .whereLayer("support")
        .mayOnlyBeAccessedByLayers("command")
        .whereLayer("request")
        .mayOnlyBeAccessedByLayers("command", "change", "kv")
        .whereLayer("client")
        .mayOnlyBeAccessedByLayers("command", "kv", "request")
        .whereLayer("setup")
        .mayOnlyBeAccessedByLayers("command", "request")
        .whereLayer("keepalived")
        .mayOnlyBeAccessedByLayers("command")
        .whereLayer("parse")
        .mayOnlyBeAccessedByLayers("command")
        .whereLayer("definition")
        .mayOnlyBeAccessedByLayers("main", "command", "change", "kv", "request", "parse")
        .whereLayer("render")
        .mayOnlyBeAccessedByLayers("command", "change", "kv", "support", "request", "definition")
        .check(CompiledClasses.of("cli"));
  }
}
