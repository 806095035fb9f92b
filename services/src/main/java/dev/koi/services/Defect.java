package dev.koi.services;

/**
 * Why a script cannot be run.
 *
 * @param cause for example "it is not executable"
 * @param remedy what the administrator can do about it
 */
public record Defect(String cause, String remedy) {}
