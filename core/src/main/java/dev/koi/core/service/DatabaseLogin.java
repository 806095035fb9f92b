package dev.koi.core.service;

import org.jspecify.annotations.Nullable;

/**
 * How an application logs in as the owner of a declared database.
 *
 * @param place the database or its pooler
 * @param address virtual IPs or DNS names, separated by commas; null if clients list the nodes of
 *     that service
 */
public record DatabaseLogin(
    ServicePlace place,
    Server server,
    @Nullable String address,
    int port,
    Tls tls,
    String database,
    String user,
    String password,
    DatabaseDriver driver) {

  /** The template of the service that clients connect to. */
  public enum Server {
    POSTGRESQL,
    PGBOUNCER,
    MARIADB;

    public DatabaseDriver usualDriver() {
      return this == MARIADB ? DatabaseDriver.MARIADB : DatabaseDriver.LIBPQ;
    }
  }

  /** Whose certificate the definition gives that service. */
  public enum Tls {
    OFF,
    OWN,
    ISSUED
  }

  public DatabaseLogin with(DatabaseDriver other) {
    return new DatabaseLogin(place, server, address, port, tls, database, user, password, other);
  }

  /** Leaves the password out. */
  @Override
  public String toString() {
    return user + "@" + place + "/" + database;
  }
}
