package io.sandrift.acceptance.failures;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.Tool;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code src/test/python/networks.py}, as root. Each fault takes about two minutes. */
@Tag("S12")
@Tag("long")
@EnabledIfSystemProperty(named = "sandrift.proofs", matches = "true")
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

  @ParameterizedTest
  @Timeout(1500)
  @ValueSource(
      strings = {
        "three large:san:leader silent:lan:holder large:lan:holder flaps:san:other",
        "three hosts-on-servers large:san:other pulled:lan:other flaps:san:leader lossy:san:holder",
        "pair witness-leads cut:lan:holder large:lan:a b-leads cut:lan:a survivor-reboots all-restart",
        "direct copies pulled:san:other silent:lan:holder"
      })
  void hostsWorkOnAndAnAlertNamesTheLink(String steps) throws Exception {
    Tool.Result result =
        Tool.run(
            Duration.ofMinutes(20), ("python3 -B src/test/python/networks.py " + steps).split(" "));

    System.out.println(result.output());
    result.expectSuccess();
  }
}
