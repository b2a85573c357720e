package io.sandrift.volume.api.sso;

import java.time.Instant;

/**
 * A person's sign-in.
 *
 * @param name only for display; the issuer and the subject identify the person
 * @param flow {@code browser} or {@code device}
 * @param from the address that received the token
 */
public record SignInView(
    String id,
    String name,
    String issuer,
    String subject,
    String role,
    String flow,
    String from,
    Instant created,
    Instant expires) {}
