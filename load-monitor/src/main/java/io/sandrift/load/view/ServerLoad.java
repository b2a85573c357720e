package io.sandrift.load.view;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One server's current load and state, as part of a {@link SystemLoad}.
 *
 * @param server the server's id
 * @param liveness whether the server is alive, suspect or dead
 * @param isDraining whether it takes no new sessions
 * @param services the types of service that it serves; empty means all
 * @param sample the last sample received; null before the first
 * @param pressure the pressure (normalised load, where 1 is saturated) of that sample
 * @param reserved the pressure that expected sessions will add: a reservation counts here until a
 *     sample includes the session
 * @param heardAt when the sample arrived, by this server's clock; {@code Instant.EPOCH} before the
 *     first sample
 */
public record ServerLoad(
    ServerId server,
    Liveness liveness,
    boolean isDraining,
    Set<String> services,
    @Nullable Sample sample,
    Pressure pressure,
    double reserved,
    Instant heardAt) {

  public ServerLoad {
    Objects.requireNonNull(server, "server");
    services = Set.copyOf(services);
  }

  /** The server's pressure once the expected sessions have arrived. */
  public double predicted() {
    return pressure.value() + reserved;
  }

  /** Whether a new session of a type of service may be sent there. */
  public boolean admits(String service) {
    return liveness == Liveness.ALIVE && !isDraining && serves(service);
  }

  /** Whether it serves a type of service at all. */
  public boolean serves(String service) {
    return services.isEmpty() || services.contains(service);
  }

  /** How many sessions it had at its last sample. */
  public int sessions() {
    return sample == null ? 0 : sample.sessions();
  }

  /** Its link to the other servers; null if it has reported none. */
  public @Nullable Link link() {
    return sample == null ? null : sample.link();
  }

  /** The server's finding that it serves worse than others; null if it has none. */
  public @Nullable Impairment impairment() {
    return sample == null ? null : sample.knownWaits().impairment();
  }
}
