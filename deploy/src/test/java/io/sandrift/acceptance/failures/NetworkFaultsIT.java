package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.PythonScripts;
import io.sandrift.load.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs {@code networks.py}, {@code rooms.py} and {@code slow_witness.py} in {@code
 * src/test/python}, as root. Each fault takes about two minutes.
 */
@Tag("S12")
@Tag("D6")
@Tag("long")
class NetworkFaultsIT {

  @BeforeAll
  static void requireNamespaces() throws Exception {
    PythonScripts.requireNamespaces();
  }

  private static final List<String> COURSES =
      List.of(
          "networks.py three large:san:leader silent:lan:holder large:lan:holder flaps:san:other",
          "networks.py three hosts-on-servers large:san:other pulled:lan:other flaps:san:leader lossy:san:holder",
          "networks.py three cut:san:holder large:lan:other:restart silent:lan:other:restart",
          "networks.py pair witness-leads cut:lan:holder large:lan:a b-leads cut:lan:a survivor-reboots all-restart",
          "networks.py direct copies pulled:san:other silent:lan:holder flaps:san:holder lossy:san:other",
          "rooms.py cuts:office:10 west-is-cut-off",
          "rooms.py cuts:east:10 zone-fails:west",
          "rooms.py guest-migrates cuts:west:10 zone-fails:east");

  /** The sample runs beside other tests, and so can't judge the hosts' pauses. */
  static List<String> courses() {
    List<String> all = new ArrayList<>(COURSES);
    Collections.shuffle(all, new Random(Seeds.one()));
    return Proofs.sampleOrAll(
        List.of("rooms.py any-pause cuts:office:1"),
        all.subList(0, Integer.getInteger("sandrift.network.courses", all.size())));
  }

  @Test
  @Timeout(1500)
  void aWitnessBehindASlowLinkCatchesUp() throws Exception {
    String steps =
        Proofs.sampleOrAll(List.of("5 1 joins"), List.of("20 2 joins returns freezes is-needed"))
            .get(0);

    PythonScripts.runOnMachines("slow_witness.py " + steps);
  }

  @ParameterizedTest
  @Timeout(1500)
  @MethodSource("courses")
  void hostsWorkOnAndAnAlertNamesTheLink(String steps) throws Exception {
    PythonScripts.runOnMachines(steps);
  }
}
