/** What koinode tells systemd when it runs as a unit of {@code Type=notify}. */
@NullMarked
package dev.koi.node.systemd;

import org.jspecify.annotations.NullMarked;
