package dev.koi.node.links;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * A live process that uses a node's id beside the one that is believed. Nothing of it is delivered.
 *
 * @param believed the address of the believed process; null if that is this one and its address is
 *     unknown
 * @param ignored the address of the other process
 * @param heard when the other process last echoed a challenge
 * @param certain both were heard side by side; otherwise the node may just have restarted at a new
 *     address
 */
public record Duplicate(
    NodeId node,
    @Nullable InetSocketAddress believed,
    InetSocketAddress ignored,
    Moment heard,
    boolean certain) {}
