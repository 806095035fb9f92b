/** One class for each action: it gathers facts, asks for a plan, and carries that out. */
@NullMarked
package dev.koi.drivers.mariadb.action;

import org.jspecify.annotations.NullMarked;
