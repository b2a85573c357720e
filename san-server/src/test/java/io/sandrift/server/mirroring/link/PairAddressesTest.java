package io.sandrift.server.mirroring.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a pair follows the other site's servers. */
@Tag("D8")
class PairAddressesTest {
  private static final String A = "https://192.0.2.11:8480";
  private static final String B = "https://192.0.2.12:8480";
  private static final String C = "https://192.0.2.13:8480";
  private static final String NAT = "https://198.51.100.4:8480";

  @Test
  void newServersAreAddedAndFormerOnesDropped() {
    Pair pair = pairAt(A).afterAnswer(told(A, B), A).afterAnswer(told(B, C), B);

    assertThat(pair.endpoint().addresses()).containsExactly(B, C);
  }

  @Test
  void aFormerServersAddressStaysWhileItIsForwardedToAnother() {
    Pair pair = pairAt(A).afterAnswer(told(A, B), A).afterAnswer(told(B), A);

    assertThat(pair.endpoint().addresses()).containsExactly(A, B);
  }

  @Test
  void aSiteBehindNatIsNeverCalledAtItsOwnAddresses() {
    Pair pair = failing(pairAt(NAT).afterAnswer(told(A, B), NAT)).afterRequest(told(C));

    assertThat(pair.endpoint().addresses()).containsExactly(NAT);
  }

  @Test
  void aGivenAddressOutlastsTheServersBesideIt() {
    Pair pair = pairAt(NAT, A).afterAnswer(told(A), NAT).afterAnswer(told(B), NAT);

    assertThat(pair.endpoint().addresses()).containsExactly(NAT, B);
  }

  @Test
  void aRequestRepairsALinkWhoseServersAreAllGone() {
    Pair pair = failing(pairAt(A).afterAnswer(told(A), NAT)).afterRequest(told(C));

    assertThat(pair.endpoint().addresses()).containsExactly(C, A);
  }

  @Test
  void aSiteCannotRedirectTheLinkToThisMachineOrAwayFromTls() {
    Pair pair =
        pairAt(A)
            .afterAnswer(
                told(
                    A,
                    "http://127.0.0.1:8480",
                    "https://localhost:8480",
                    "http://192.0.2.12:8480",
                    "x"),
                NAT);

    assertThat(pair.endpoint().addresses()).containsExactly(A);
  }

  @Test
  void aLargeSiteIsKnownByItsFirstAddresses() {
    String[] all =
        IntStream.range(11, 99)
            .mapToObj(n -> "https://192.0.2." + n + ":8480")
            .toArray(String[]::new);

    Pair pair = pairAt(NAT, A).afterAnswer(told(all), NAT);

    assertThat(pair.endpoint().addresses()).hasSize(Endpoint.MAX_ADDRESSES).startsWith(NAT, A, B);
  }

  @Test
  void anAnswerTellsWhereTheOtherSiteCallsThisOne() {
    Pair pair = pairAt(A).afterAnswer(new Messages.Addresses(List.of(A, B), List.of(C)), NAT);
    assertThat(pair.knownAs()).containsExactly(C);
  }

  private static Messages.Addresses told(String... own) {
    return new Messages.Addresses(List.of(own), List.of());
  }

  private static Pair failing(Pair pair) {
    return pair.with(pair.limits(), "no connection", "");
  }

  private static Pair pairAt(String... addresses) {
    return new Pair(
        "east",
        "west",
        new Endpoint(List.of(addresses), ""),
        "",
        "",
        Pair.Limits.NONE,
        "",
        "",
        List.of(),
        List.of());
  }
}
