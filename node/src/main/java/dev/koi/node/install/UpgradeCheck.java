package dev.koi.node.install;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Target;
import dev.koi.core.rollout.Upgrade;
import dev.koi.core.rollout.UpgradeOffer;
import dev.koi.services.definition.ServiceScript;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a service's script {@code upgrade} prints for {@code describe} and {@code check}.
 *
 * @param notes its lines for people
 */
record UpgradeCheck(UpgradeOffer offer, List<String> notes) {

  private static final String SCRIPT = "upgrade";

  /** A check may rehearse the upgrade. The leader waits five minutes for a node's plan. */
  private static final Duration LIMIT = Duration.ofMinutes(4);

  static UpgradeCheck run(LocalNode node, Target target, GroupName group, InstalledService service)
      throws TemplateException, IOException {
    Operation operation = Objects.requireNonNull(target.operation());
    var options = service.options();
    Map<String, String> variables =
        new HashMap<>(
            node.planner(node.running().configuration())
                .checkVariables(SCRIPT, group.text(), service.name().text(), options.user()));
    variables.putAll(operation.variables(target.token()));
    if (Objects.requireNonNull(operation.upgrade()).isInFirstStage()) {
      variables.put("KOI_UPGRADE", "check");
    }
    List<String> lines =
        new ServiceScript(node.guard(), options)
            .run(service.path(), SCRIPT, variables, UnaryOperator.identity(), LIMIT);
    List<String> ways = values(lines, "KOI_UPGRADE");
    String[] words = ways.isEmpty() ? new String[0] : ways.getLast().split(" ", -1);
    Upgrade.Way way =
        Stream.of(Upgrade.Way.values())
            .filter(each ->
                words.length == 2 && each.word().equals(words[0]) && Upgrade.isVersion(words[1]))
            .findFirst()
            .orElseThrow(() ->
                new TemplateException(
                    "its script upgrade prints no line `KOI_UPGRADE WAY VERSION`"));
    return new UpgradeCheck(
        new UpgradeOffer(
            node.name(),
            group,
            service.name(),
            way,
            words[1],
            values(lines, "KOI_PARAMETER"),
            seconds(lines, "KOI_PAUSE_SECONDS"),
            seconds(lines, "KOI_COPY_SECONDS")),
        lines.stream().filter(line -> !line.startsWith("KOI_")).toList());
  }

  private static List<String> values(List<String> lines, String key) {
    List<String> values = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith(key + " ")) {
        values.add(line.substring(key.length() + 1));
      }
    }
    return values;
  }

  private static @Nullable Long seconds(List<String> lines, String key) throws TemplateException {
    List<String> values = values(lines, key);
    if (!values.isEmpty() && !values.getLast().matches("\\d{1,9}")) {
      throw new TemplateException(
          "cannot understand this line of upgrade: " + key + " " + values.getLast());
    }
    return values.isEmpty() ? null : Long.valueOf(values.getLast());
  }
}
