/**
 * What {@code /metrics} answers. The daemon's threads only add to a {@link
 * dev.koi.node.metrics.MeasurementQueue}; the Prometheus client runs on the HTTP thread.
 */
@NullMarked
package dev.koi.node.metrics;

import org.jspecify.annotations.NullMarked;
