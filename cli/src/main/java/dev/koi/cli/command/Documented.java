package dev.koi.cli.command;

/** A command class that carries its own help text. The others have theirs in {@link Manual}. */
interface Documented {

  Manual.Page page();
}
