package dev.koi.services.definition;

import dev.koi.config.DefinedSettings;
import dev.koi.config.DurationSlips;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.services.ServiceKey;
import dev.koi.services.ServiceKeys;
import java.util.List;
import java.util.stream.Stream;

/** Warns of the durations in a definition that have no unit, and so count as milliseconds. */
final class MissingUnits {

  private MissingUnits() {}

  static Stream<String> in(Definition definition) {
    Stream<Entry> ofServices =
        definition.serviceEntries().stream()
            .filter(
                entry -> ServiceKeys.named(entry.key()).filter(ServiceKey::isDuration).isPresent())
            // An implausible value is an error, which names the missing unit itself.
            .filter(entry -> DurationSlips.find(entry.key(), Entries.text(entry)) == null);
    return Stream.concat(durations("", definition.entries()), ofServices)
        .filter(entry -> Entries.text(entry).matches("0*[1-9][0-9]*"))
        .map(entry ->
            "%s: %s: %s has no unit, so these are milliseconds; write %3$sms or %3$ss"
                .formatted(entry.valueAt(), entry.key(), Entries.text(entry)));
  }

  private static Stream<Entry> durations(String section, List<Entry> entries) {
    return entries.stream()
        .filter(entry -> !DefinitionTree.isService(entry))
        .flatMap(entry ->
            entry.section()
                ? durations(entry.key(), entry.children())
                : Stream.of(entry).filter(key -> DefinedSettings.isDuration(section, key.key())));
  }
}
