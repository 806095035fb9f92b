package dev.koi.cli.change;

import dev.koi.cli.request.Refused;
import dev.koi.core.rollout.Upgrade;
import dev.koi.core.rollout.UpgradeOffer;
import dev.koi.wire.api.ChangeView;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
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
