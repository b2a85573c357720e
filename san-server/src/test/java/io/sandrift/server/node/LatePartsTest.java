package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.sandrift.server.iscsi.TargetGuard;
import org.junit.jupiter.api.Test;

class LatePartsTest {
  private final LateParts late = new LateParts();

  @Test
  void theStartFailsWithTheNamesOfTheMissingParts() {
    late.guard.set(TargetGuard.NONE);

    assertThatIllegalStateException()
        .isThrownBy(late::requireAll)
        .withMessageContainingAll("the catalog check", "the routing of logins")
        .withMessageNotContaining("access control");
  }

  @Test
  void aPartThatIsUsedTooEarlyHasNoDefault() {
    assertThat(late.guard.find()).isEmpty();
    assertThatIllegalStateException()
        .isThrownBy(late.guard::get)
        .withMessageContaining("access control");
  }

  @Test
  void aPartIsNotReplaced() {
    late.guard.set(TargetGuard.NONE);

    assertThatIllegalStateException().isThrownBy(() -> late.guard.set(TargetGuard.NONE));
  }
}
