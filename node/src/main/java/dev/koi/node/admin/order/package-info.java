/**
 * What each order changes in the agreed state, and how to tell that it is done. Start at {@link
 * dev.koi.node.admin.order.OrderType}.
 */
@NullMarked
package dev.koi.node.admin.order;

import org.jspecify.annotations.NullMarked;
