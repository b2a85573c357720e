package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.Schema;
import java.time.Instant;

/**
 * A person's sign-in.
 *
 * @param name only for display; the issuer and the subject identify the person
 * @param subject with the issuer, it identifies the person
 * @param flow {@code browser} or {@code device}
 * @param from the address that received the token
 */
public record SignInView(
    String id,
    String name,
    String issuer,
    String subject,
    @Schema(ref = "RoleName") String role,
    @Schema(values = {"browser", "device"}) String flow,
    String from,
    Instant created,
    Instant expires) {}
