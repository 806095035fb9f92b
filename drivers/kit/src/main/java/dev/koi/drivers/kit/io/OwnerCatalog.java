package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.policy.OwnerFacts;
import dev.koi.drivers.kit.policy.OwnerRules;
import java.util.Optional;

/** One kind of server's side of a {@link DatabaseOwner}. No statement may contain the password. */
public interface OwnerCatalog {
  /** Why this kind of server cannot have the declared names. It asks no server. */
  Optional<String> nameRefusal();

  OwnerFacts read(String password);

  void write(OwnerRules.Step step, String password);

  /** Logs in anew as the owner, and writes nothing. Returns why applications could not. */
  Optional<String> loginFailure(String password);
}
