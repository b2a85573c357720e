package io.sandrift.server.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.mirroring.link.Endpoint;
import io.sandrift.server.mirroring.link.Pair;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D8")
class AddressUsersTest {
  private static final String LEAVING = "https://192.0.2.11:8480";
  private static final String STAYING = "https://192.0.2.12:8480";

  @Test
  void aSiteThatKnowsAnotherServerNeedsNoWarning() {
    assertThat(warningsIfKnownAs(LEAVING, STAYING)).isEmpty();
  }

  @Test
  void aSiteThatKnowsOnlyThisServerIsNamed() {
    assertThat(warningsIfKnownAs(LEAVING))
        .singleElement()
        .asString()
        .contains("'west'", "may stop without a");
  }

  @Test
  void aGivenAddressMayLeadToThisServer() {
    assertThat(warningsIfKnownAs("https://198.51.100.4:8480"))
        .singleElement()
        .asString()
        .contains("198.51.100.4", "port forwarding");
  }

  @Test
  void aSiteThatConfirmsNothingMustBePairedAgain() {
    assertThat(warningsIfKnownAs())
        .singleElement()
        .asString()
        .contains(
            "'sandrift mirror token --replace west' here",
            "'sandrift mirror pair east --as west --replace' there");
  }

  @Test
  void hostsAreNamedOnlyIfNoSharedAddressServesThem() {
    assertThat(notes(false, false)).contains(LEAVING, "attached with a token", "Hosts may log in");
    assertThat(notes(true, true))
        .contains("Hosts of multipath volumes")
        .doesNotContain("with a token");
    assertThat(notes(true, false)).contains("Prometheus").doesNotContain("Hosts");
  }

  private static String notes(boolean hasSharedAddresses, boolean hasMultipath) {
    return String.join(
        "\n",
        new AddressUsers(
                new ServerId("a"),
                LEAVING,
                List.of(STAYING),
                hasSharedAddresses,
                hasSharedAddresses,
                hasMultipath,
                List.of())
            .notes());
  }

  private static List<String> warningsIfKnownAs(String... urls) {
    Pair west =
        new Pair(
            "west",
            "east",
            new Endpoint(List.of("https://203.0.113.7:8480"), ""),
            "",
            "",
            Pair.Limits.NONE,
            "",
            "",
            List.of(),
            List.of(urls));
    return new AddressUsers(
            new ServerId("a"), LEAVING, List.of(STAYING), false, false, false, List.of(west))
        .warnings();
  }
}
