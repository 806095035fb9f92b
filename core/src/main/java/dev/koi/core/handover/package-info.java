/** What a daemon passes to its successor so that masters and services stay (SAFETY G7). */
@NullMarked
package dev.koi.core.handover;

import org.jspecify.annotations.NullMarked;
