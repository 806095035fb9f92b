package dev.koi.drivers.mariadb.facts;

/**
 * What a standby learns from the master.
 *
 * @param replicated the last transactions that it has taken from another server
 * @param namesThisNode it has this node's own account, and so counts its acknowledgements
 */
public record MasterFacts(
    long serverId, GtidState state, GtidState replicated, boolean namesThisNode) {}
