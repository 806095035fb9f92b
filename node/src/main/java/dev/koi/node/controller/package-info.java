/** On the leader: grants, renewals and fencing. The decisions are in {@code core}. */
@NullMarked
package dev.koi.node.controller;

import org.jspecify.annotations.NullMarked;
