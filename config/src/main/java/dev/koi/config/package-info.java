/**
 * What koi.conf says: text to {@link dev.koi.config.Configuration}, with every mistake at once
 * and none turned into a default.
 */
@NullMarked
package dev.koi.config;

import org.jspecify.annotations.NullMarked;
