package io.sandrift.server.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.fault.Fault;
import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultFindingsTest {
  private static final long DAY = FaultFindings.OPEN_FOR.toNanos();

  private final FaultFindings findings = new FaultFindings(new ServerId("a"));

  @Test
  void aServerWithoutFaultsHasNoAlert() {
    assertThat(findings.next(List.of(), 0)).isEmpty();
  }

  @Test
  void theAlertNamesTheWorkButNotTheExceptionsMessage() {
    assertThat(findings.next(List.of(fault(1), fault(2)), 0).orElseThrow().summary())
        .contains("2 internal errors", "support-bundle", "The scrub failed with Arithmetic")
        .doesNotContain("secret");
  }

  @Test
  void theAlertEndsADayAfterTheLatestFault() {
    findings.next(List.of(fault(1)), 0);
    findings.next(List.of(fault(1), fault(2)), DAY - 1);

    assertThat(findings.next(List.of(fault(1), fault(2)), 2 * DAY - 2)).isPresent();
    assertThat(findings.next(List.of(fault(1), fault(2)), 2 * DAY - 1)).isEmpty();
  }

  private static Fault fault(long number) {
    return new Fault(
        number, Instant.EPOCH, "scrub", "The scrub", new ArithmeticException("secret"));
  }
}
