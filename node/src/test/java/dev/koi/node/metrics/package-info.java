@NullMarked
package dev.koi.node.metrics;

import org.jspecify.annotations.NullMarked;
