package io.sandrift.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

class SeedsTest {

  @Test
  @DisabledIfSystemProperty(named = "sandrift.seeds", matches = ".*")
  void aTestGetsTheSeedsThatHaveFailedInIt() {
    assertThat(Seeds.stream("ReplicaSimulationTest", 1)).startsWith(Seeds.one()).contains(627L);
    assertThat(Seeds.stream(1)).containsExactly(Seeds.one());
  }

  @Test
  void aFailureNamesTheOptionsThatRepeatIt() {
    assertThatThrownBy(() -> Seeds.each(1, seed -> fail("lost")))
        .hasMessageContainingAll("-Dsandrift.seed=" + Seeds.one() + " -Dsandrift.seeds=1", "lost");
  }

  /** Or else a test that is renamed, or that asks for one seed only, would lose its seeds. */
  @Test
  void eachFailedSeedNamesATestThatTriesIt() throws IOException {
    Map<String, Path> sources = new HashMap<>();
    Sources.tests().forEach(file -> sources.put(file.getFileName().toString(), file));

    for (Seeds.Failed line : Seeds.failed()) {
      assertThat(sources.get(line.test() + ".java"))
          .as(line.test())
          .content(UTF_8)
          .containsPattern("Seeds\\.(each|stream)|@Seeded|Draws\\.each|Schedules\\.assert");
    }
  }
}
