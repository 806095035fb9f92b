package dev.koi.core.service;

import dev.koi.core.name.GroupName;
import org.jspecify.annotations.Nullable;

/**
 * Ties a service to the standbys of another group's replicated service.
 *
 * @param maxLag how far such a standby may be behind its master; null: any distance
 */
public record StandbyOf(GroupName group, @Nullable Long maxLag) {}
