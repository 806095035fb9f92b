package dev.koi.cli.change;

import dev.koi.cli.request.Refused;
import dev.koi.core.rollout.Upgrade;
import dev.koi.core.rollout.UpgradeOffer;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionEdits;
import dev.koi.wire.api.ChangeView;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What all nodes of a group say about the upgrade to one version. There is at least one offer. */
record UpgradeOffers(List<UpgradeOffer> offers, String to) {

  /** Whether every node has that version. */
  boolean areDone() {
    return offers.stream().allMatch(offer -> offer.from().equals(to));
  }

  Upgrade.Way way() throws Refused {
    if (offers.stream().map(UpgradeOffer::way).distinct().count() > 1) {
      throw Refused.because(
          "the nodes' scripts `upgrade` name different ways; `koi doctor` compares them");
    }
    return offers.getFirst().way();
  }

  /** The definition with the parameters that the nodes name. Equal values are set for all. */
  Definition applyTo(Definition definition) throws Refused {
    UpgradeOffer first = offers.getFirst();
    if (!edits(definition).exists()) {
      throw Refused.because(
          first.service()
              + " is not in the cluster definition; first apply what `koi export --local` prints");
    }
    Map<String, List<String>> shared = parameters(first);
    Definition result = edits(definition).set(shared, null);
    for (UpgradeOffer offer : offers) {
      Map<String, List<String>> own = parameters(offer);
      if (!own.keySet().equals(shared.keySet())) {
        throw Refused.because(
            "the service is set up differently on %s and %s".formatted(first.node(), offer.node()));
      }
      own.replaceAll((name, value) -> value.equals(shared.get(name)) ? List.of("") : value);
      result = edits(result).set(own, offer.node().text());
    }
    return result;
  }

  private DefinitionEdits edits(Definition definition) {
    UpgradeOffer first = offers.getFirst();
    return new DefinitionEdits(definition, first.group().text(), first.service().text());
  }

  private static Map<String, List<String>> parameters(UpgradeOffer offer) throws Refused {
    Map<String, List<String>> values = new TreeMap<>();
    for (String parameter : offer.parameters()) {
      String[] pair = parameter.split("=", 2);
      if (pair.length < 2 || !pair[0].matches("[a-z][a-z0-9_]*")) {
        throw Refused.because(
            "cannot understand this parameter from " + offer.node() + ": " + parameter);
      }
      values.put(pair[0], List.of(pair[1]));
    }
    return values;
  }

  ChangeView.Upgrade view() {
    String oldest =
        offers.stream()
            .map(UpgradeOffer::from)
            .min(Comparator.comparing(UpgradeOffers::numbers, Arrays::compare))
            .orElseThrow();
    return new ChangeView.Upgrade(
        offers.getFirst().way().word(),
        oldest,
        to,
        longest(UpgradeOffer::pauseSeconds),
        longest(UpgradeOffer::copySeconds));
  }

  /** For people. */
  String words() {
    return "%s goes from version %s to %s, %s."
        .formatted(
            offers.getFirst().service(),
            view().from(),
            to,
            offers.getFirst().way() == Upgrade.Way.CONVERSION
                ? "by a conversion of the master's data"
                : "node by node");
  }

  private static int[] numbers(String version) {
    return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }

  private @Nullable Long longest(Function<UpgradeOffer, @Nullable Long> seconds) {
    return offers.stream()
        .flatMap(offer -> Stream.ofNullable(seconds.apply(offer)))
        .max(Comparator.naturalOrder())
        .orElse(null);
  }
}
