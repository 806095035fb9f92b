package dev.koi.wire.api;

import dev.koi.core.impact.Impact;
import io.avaje.jsonb.Json;
import java.util.List;

/** A node's answer to {@link Command#IMPACT}. */
@Json
public record ImpactAnswer(List<Impact> impacts) {}
