package dev.koi.cli.change;

import dev.koi.cli.request.Refused;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Revision;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import java.io.IOException;
import java.util.Map;

/** Finds the secrets that an export refers to: in the kept revisions, and then on the nodes. */
record SecretReferences(DefinitionClient client, DefinitionLog log) {

  /** The definition with every secret that was found. */
  Definition resolve(Definition hidden) throws Refused {
    Definition result = hidden;
    for (Revision revision : log.revisions()) {
      if (!DefinitionCipher.unresolved(result).isEmpty()) {
        result = DefinitionCipher.resolve(result, stored(revision));
      }
    }
    if (!DefinitionCipher.unresolved(result).isEmpty()) {
      for (Definition local : LocalDefinitions.read(client).definitions()) {
        result = DefinitionCipher.resolve(result, client.cipher().secrets(local));
      }
    }
    return result;
  }

  private Map<String, String> stored(Revision revision) throws Refused {
    try {
      return client.cipher().secrets(client.bundle(revision));
    } catch (IOException _) {
      return Map.of(); // the caller names each reference that stays unknown
    }
  }
}
