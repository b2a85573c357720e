package io.sandrift.load.service;

import io.sandrift.load.membership.ServerId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Says which server is the intake of a type of service, that is, takes its new clients. It is an
 * entry in the list that one machine's load monitor process ({@code sandrift monitor}) keeps.
 *
 * @param service the type of service
 * @param intake the intake, on any node; null while there is none
 * @param epoch increases by one with each change
 */
public record NodeIntake(String service, @Nullable ServerId intake, long epoch) {
  public NodeIntake {
    Objects.requireNonNull(service, "service");
  }
}
