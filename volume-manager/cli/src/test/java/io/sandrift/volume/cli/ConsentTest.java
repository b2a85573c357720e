package io.sandrift.volume.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ConsentTest {

  private static final List<String> COSTS = List.of("no failover");

  private final StringWriter said = new StringWriter();
  private final PrintWriter err = new PrintWriter(said);

  @Test
  void aRefusalEndsTheCommand() {
    assertThatThrownBy(
            () -> new Consent.AtTerminal().require(COSTS, err, Optional.of(question -> false)))
        .hasMessage("nothing was changed");
  }

  @Test
  void yesSkipsTheQuestionButNotTheWarning() {
    CommandLine.populateCommand(new Consent.AtTerminal(), "--yes")
        .require(COSTS, err, Optional.of(question -> false));

    assertThat(said.toString()).contains("Warning: no failover");
  }

  @Test
  void whatCostsNothingIsNotAskedAbout() {
    new Consent.AtTerminal().require(List.of(), err, Optional.of(question -> false));

    assertThat(said.toString()).isEmpty();
  }
}
