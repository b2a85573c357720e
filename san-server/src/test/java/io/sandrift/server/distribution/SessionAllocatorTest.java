package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionAllocatorTest {

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.7", "127.0.0.7"})
  @Tag("D6")
  void aHostsAddressLeadsToItsZone(String address) throws Exception {
    FakeDistributionEnvironment environment =
        new FakeDistributionEnvironment(new ServerId("server-b"));
    environment.hearAll(Instant.now());
    environment.hostZones = Map.of(address, "server-b");
    SessionAllocator allocator =
        new SessionAllocator(environment, service -> ServicePolicy.DEFAULT, Clock.systemUTC());
    DistributionMessages.SessionRef who =
        new DistributionMessages.SessionRef("s", "host", "1", "v", "")
            .at(InetAddress.getByName(address));

    assertThat(
            allocator
                .allocate(
                    allocator.request(
                        who, "v", "default", FakeDistributionEnvironment.SELF, Set.of()))
                .orElseThrow()
                .reason())
        .startsWith("server-b is in the host's zone");
  }
}
