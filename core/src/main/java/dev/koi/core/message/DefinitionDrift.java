package dev.koi.core.message;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.problem.ProblemKind;
import java.util.List;

/** The problem of a node on which files of the cluster definition were edited. */
public final class DefinitionDrift {

  public static final String ADVICE =
      "to keep the edit, put it into the definition and apply that; to undo it, apply what `koi"
          + " export` prints, which keeps a copy";

  private DefinitionDrift() {}

  /** A notice, since whoever reads the folder does not know the feature level. */
  public static ServiceProblem problem(String folder, List<String> files) {
    return ServiceProblem.of(
        ProblemKind.DEFINITION_EDITED
            .of(
                folder
                    + " belongs to the cluster definition, and was edited here: "
                    + String.join(", ", files),
                ADVICE)
            .asNotice());
  }

  /**
   * For files that have only another mode. An apply is no remedy: the same chmod has usually
   * reached the template's scripts, and then the service cannot validate anything.
   */
  public static ServiceProblem otherModes(String folder, List<String> files) {
    return ServiceProblem.of(
        ProblemKind.DEFINITION_EDITED
            .of(
                folder
                    + " belongs to the cluster definition, and has other permissions here: "
                    + String.join(", ", files),
                "undo the chmod for every file that it has changed; `ls -lR` on another node shows"
                    + " the right permissions")
            .asNotice());
  }

  /** Any problem, as it counts at this feature level. */
  public static ServiceProblem at(int level, ServiceProblem problem) {
    return problem.is(ProblemKind.DEFINITION_EDITED) && level >= FeatureLevel.DERIVED_VERDICT
        ? new ServiceProblem(ServiceProblem.Impact.DEGRADED, problem.finding())
        : problem;
  }
}
