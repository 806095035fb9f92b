/**
 * Requests from the socket, from HTTP and from other nodes: routing, forwarding, orders and their
 * outcomes.
 */
@NullMarked
package dev.koi.node.admin;

import org.jspecify.annotations.NullMarked;
