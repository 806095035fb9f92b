package dev.koi.core.runner;

import dev.koi.core.time.Moment;

/**
 * The server that a service's status has named.
 *
 * @param pid 0 for a service that needs no process, such as a virtual IP
 * @param since when it was first named, so that another process with its pid is not taken for it
 */
public record ServerProcess(long pid, Moment since) {

  /** What the machine shows of it after a check has failed. */
  public enum State {
    /** It has ended or is stopped, or nobody knows. */
    NOT_RUNNING,
    RUNNING,
    /** One of its threads or children is in an uninterruptible sleep. */
    WAITS_FOR_DISK,
    /** It runs, but its group or the machine has no room for further processes. */
    SHORT_OF_PROCESSES,
    /** Both, as when it is busy, or when a stalled disk makes its processes pile up. */
    SHORT_OF_PROCESSES_AND_WAITS_FOR_DISK,
    SHORT_OF_OPEN_FILES,
    SHORT_OF_MEMORY
  }
}
