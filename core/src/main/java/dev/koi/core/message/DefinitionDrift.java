package dev.koi.core.message;

import dev.koi.core.agreed.FeatureLevel;
import java.util.List;

/** The problem of a node on which files of the cluster definition were edited. */
public final class DefinitionDrift {

  public static final String ADVICE =
      "to keep the edit, put it into the definition and apply that; to undo it, apply what `koi"
          + " export` prints, which keeps a copy";

  private DefinitionDrift() {}

  /** A notice, since whoever reads the folder does not know the feature level. */
  public static ServiceProblem problem(String folder, List<String> files) {
    return new ServiceProblem(
        ServiceProblem.Impact.NOTICE,
        folder
            + " belongs to the cluster definition, and was edited here: "
            + String.join(", ", files),
        ADVICE);
  }

  public static boolean is(ServiceProblem problem) {
    return problem.advice().equals(ADVICE);
  }

  /** Any problem, as it counts at this feature level. */
  public static ServiceProblem at(int level, ServiceProblem problem) {
    return is(problem) && level >= FeatureLevel.DERIVED_VERDICT
        ? new ServiceProblem(ServiceProblem.Impact.DEGRADED, problem.text(), ADVICE)
        : problem;
  }
}
