package io.sandrift.volume.api;

/**
 * An error, as RFC 9457 defines it.
 *
 * @param type a name for programs
 * @param detail what is wrong, and what to do
 */
public record ProblemView(
    @Schema(example = "urn:sandrift:problem:not-found") String type,
    String title,
    int status,
    String detail) {}
