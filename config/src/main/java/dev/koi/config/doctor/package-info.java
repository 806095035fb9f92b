/**
 * What {@code koi doctor} measures on a machine, and how it judges the facts of all nodes. Start at
 * {@link dev.koi.config.doctor.Diagnosis}.
 */
@NullMarked
package dev.koi.config.doctor;

import org.jspecify.annotations.NullMarked;
