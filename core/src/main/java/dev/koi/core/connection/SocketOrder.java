package dev.koi.core.connection;

import dev.koi.core.collect.Bytes;
import java.util.List;

/** What {@code koi-guard connections} is asked to do (guard/README.md). */
public sealed interface SocketOrder {

  /** Lists the connections of these addresses regularly. */
  record Track(long list, List<String> addresses) implements SocketOrder {}

  /** Lists them once after the addresses have moved, and ends this node's connections to itself. */
  record ListFinally(long list, List<String> addresses) implements SocketOrder {}

  /** Resets the connections of another list's page, for as long as {@code list} is tracked. */
  record Reset(long list, Bytes entries) implements SocketOrder {}

  /** Ends the tracking and its resets. */
  record Stop(long list) implements SocketOrder {}
}
