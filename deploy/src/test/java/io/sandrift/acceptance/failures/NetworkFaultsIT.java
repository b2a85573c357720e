package io.sandrift.acceptance.failures;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.Tool;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code src/test/python/networks.py}, as root. Each fault takes about two minutes. */
@Tag("S12")
@Tag("long")
class NetworkFaultsIT {

  @BeforeAll
  static void requireNamespaces() throws Exception {
    assumeTrue(
        Tool.run(Duration.ofMinutes(1), "unshare", "--mount", "--net", "true").exitCode() == 0,
        "needs root");
    Tool.require("python3", "python3");
    Tool.require("ip", "iproute2");
    Tool.require("nft", "nftables");
  }

  static List<String> courses() {
    return Proofs.sampleOrAll(
        List.of("pair witness-leads cut:lan:holder"),
        List.of(
            "three large:san:leader silent:lan:holder large:lan:holder flaps:san:other",
            "three hosts-on-servers large:san:other pulled:lan:other flaps:san:leader lossy:san:holder",
            "pair witness-leads cut:lan:holder large:lan:a b-leads cut:lan:a survivor-reboots all-restart",
            "direct copies pulled:san:other silent:lan:holder"));
  }

  @ParameterizedTest
  @Timeout(1500)
  @MethodSource("courses")
  void hostsWorkOnAndAnAlertNamesTheLink(String steps) throws Exception {
    Tool.Result result =
        Tool.run(
            Duration.ofMinutes(20),
            ("env SANDRIFT_SKIP_BUILD=1 python3 -B src/test/python/networks.py " + steps)
                .split(" "));

    System.out.println(result.output());
    result.expectSuccess();
  }
}
