/**
 * Lets a new master reset the TCP connections that its predecessors had at the group's virtual IPs.
 * {@link dev.koi.node.connection.ConnectionTracker} is its only class.
 */
@NullMarked
package dev.koi.node.connection;

import org.jspecify.annotations.NullMarked;
