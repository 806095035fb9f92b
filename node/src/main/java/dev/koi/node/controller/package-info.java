/**
 * Leadership, grants, renewals and fencing. Start at {@link dev.koi.node.controller.Controller}.
 * The decisions are in {@code core}.
 */
@NullMarked
package dev.koi.node.controller;

import org.jspecify.annotations.NullMarked;
