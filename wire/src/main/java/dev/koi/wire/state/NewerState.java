package dev.koi.wire.state;

/**
 * A state that is intact and has a version that this program does not know. It must not be removed.
 */
public final class NewerState extends DamagedState {

  private static final long serialVersionUID = 1;

  NewerState(String what) {
    super(what);
  }
}
