/**
 * The scripts' actions. Each gathers facts, asks for a plan, and carries it out in repeatable
 * steps.
 */
@NullMarked
package dev.koi.drivers.postgresql.action;

import org.jspecify.annotations.NullMarked;
