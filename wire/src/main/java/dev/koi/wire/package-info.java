/**
 * Codecs and API records. Nothing here touches a file, a process or a socket.
 *
 * <p>Between nodes: {@link dev.koi.wire.datagram} (messages as protobuf), {@link dev.koi.wire.raft}
 * (those of the replicated log), {@link dev.koi.wire.frame} (in pieces) and {@link
 * dev.koi.wire.seal} (sealed). Between a client and a node: {@link dev.koi.wire.api} (JSON) and
 * {@link dev.koi.wire.call} (from another machine). On disk: {@link dev.koi.wire.state}, {@link
 * dev.koi.wire.backup}, {@link dev.koi.wire.journal} and its entries, {@link dev.koi.wire.store}.
 */
@NullMarked
package dev.koi.wire;

import org.jspecify.annotations.NullMarked;
