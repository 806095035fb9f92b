package dev.koi.cli.change;

import dev.koi.cli.request.Refused;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.definition.DefinitionMerge;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.NodeAnswer;
import dev.koi.wire.api.StatusView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What the nodes have in their own files, whether the cluster definition wrote it or not. */
public final class LocalDefinitions {
  private final List<DefinitionMerge.Local> nodes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private LocalDefinitions() {}

  /** Asks every node. One that does not answer is left out, with a warning. */
  public static LocalDefinitions read(DefinitionClient client) throws Refused {
    LocalDefinitions all = new LocalDefinitions();
    DefinitionCipher cipher = client.cipher();
    for (StatusView.Node node : client.status().nodes()) {
      try {
        all.add(client, cipher, node.name());
      } catch (Refused | IOException e) {
        all.warnings.add(node.name() + " is left out: " + e.getMessage());
      }
    }
    if (all.nodes.isEmpty()) {
      throw Refused.because(String.join("\n", all.warnings));
    }
    return all;
  }

  private void add(DefinitionClient client, DefinitionCipher cipher, String node)
      throws Refused, IOException {
    NodeAnswer.Export first = client.export(node, 0);
    List<String> pieces = new ArrayList<>();
    for (int index = 0; index < first.pieces(); index++) {
      pieces.add((index == 0 ? first : client.export(node, index)).data());
    }
    nodes.add(
        new DefinitionMerge.Local(
            node, first.runner(), cipher.open(new Bundle(first.bundle(), pieces))));
    first.warnings().forEach(warning -> warnings.add(node + ": " + warning));
  }

  List<DefinitionMerge.Local> nodes() {
    return List.copyOf(nodes);
  }

  /** Which nodes did not answer, and what the others cannot export. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  List<Definition> definitions() {
    return nodes.stream().map(DefinitionMerge.Local::definition).toList();
  }

  /** One definition for all of them, with its secrets. */
  public DefinitionMerge.Result merged() {
    DefinitionMerge.Result result = DefinitionMerge.of(nodes);
    return new DefinitionMerge.Result(
        result.definition(), Stream.concat(warnings.stream(), result.warnings().stream()).toList());
  }
}
