/**
 * What koi.conf says: text to {@link dev.koi.config.Configuration}, with every mistake at once and
 * none turned into a default. Start at {@link dev.koi.config.Loader}.
 *
 * <p>The packages below hold its syntax ({@code info}), the files that it names ({@code keys},
 * {@code tls}, {@code recovery}), how a new node gets it ({@code join}), and the comparison of all
 * nodes ({@code doctor}). This module uses files, but no process or socket.
 */
@NullMarked
package dev.koi.config;

import org.jspecify.annotations.NullMarked;
