package dev.koi.core.message;

/**
 * Where a client comes from, and where it connects to. Addresses are written as a {@code
 * Leftover}'s key.
 *
 * @param address empty for a node's own address, whichever node is meant
 */
public record ClientPath(String client, String address, int port) {

  public boolean hasTargetOf(ClientPath other) {
    return address.equals(other.address) && port == other.port;
  }
}
