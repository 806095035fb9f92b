package dev.koi.core.declare;

import dev.koi.core.agreed.Change;
import java.util.List;

/**
 * What follows from a node's definitions.
 *
 * @param notes what the changes do, and what was left as it is; one line each
 * @param errors one sentence each. Only automatic declarations have both errors and changes
 */
public record DeclarationPlan(
    List<Change.GroupDeclared> changes, List<String> notes, List<String> errors) {

  public DeclarationPlan {
    changes = List.copyOf(changes);
    notes = List.copyOf(notes);
    errors = List.copyOf(errors);
  }
}
