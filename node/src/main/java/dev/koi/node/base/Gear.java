package dev.koi.node.base;

import dev.koi.node.events.Diary;
import dev.koi.node.port.Ports;

/** What both sides of a daemon need to be heard. */
public record Gear(Ports ports, Post post, Diary diary) {}
