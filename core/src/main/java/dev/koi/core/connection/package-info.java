/**
 * Decides how the nodes of a group share the TCP connections of its virtual IPs, and when a new
 * master resets them (SAFETY R10). Start with {@link dev.koi.core.connection.GroupConnections}.
 */
@NullMarked
package dev.koi.core.connection;

import org.jspecify.annotations.NullMarked;
