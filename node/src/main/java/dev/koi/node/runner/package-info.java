/** Runs the services of each group on this node, under its lease. */
@NullMarked
package dev.koi.node.runner;

import org.jspecify.annotations.NullMarked;
