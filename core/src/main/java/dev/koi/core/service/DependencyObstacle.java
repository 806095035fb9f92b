package dev.koi.core.service;

/** Why a service that another one starts after is not usable. */
public record DependencyObstacle(ServicePlace place, Cause cause) {

  /** The words continue "it waits for SERVICE, which". */
  public enum Cause {
    UNKNOWN("no leader has reported as usable"),
    NO_MASTER("has no master"),
    NO_SUCH_SERVICE("its group's master does not have"),
    INTERRUPTED("is being moved, or was just interrupted"),
    NOT_RUNNING("does not run"),
    NOT_READY("does not admit applications yet"),
    AWAITS_RESTORE("is not restored yet"),
    OTHER_LOGIN("has another database, owner or password until the roll-out ends"),
    CERTIFICATE("does not have its certificate yet"),
    AUTHORITY_FILE("it cannot verify, because koinode cannot write the authority's file");

    private final String words;

    Cause(String words) {
      this.words = words;
    }
  }

  /** Continues "it waits for". */
  public String words() {
    return place.words() + ", which " + cause.words;
  }
}
