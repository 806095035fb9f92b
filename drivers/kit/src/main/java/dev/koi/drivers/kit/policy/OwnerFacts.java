package dev.koi.drivers.kit.policy;

/**
 * What a server's catalog says about the declared database and its owner.
 *
 * @param isRecorded the data has koi's note that this database has existed
 * @param hasRights the owner may create objects in the database
 */
public record OwnerFacts(
    User user, Password password, boolean hasDatabase, boolean isRecorded, boolean hasRights) {
  /** Who has created the user. */
  public enum User {
    MISSING,
    OF_KOI,
    FOREIGN
  }

  /** How the stored password compares with the service's. */
  public enum Password {
    SAME,
    DIFFERENT,
    /** The server stores none, or in a form that koi cannot compute. */
    UNKNOWN
  }
}
