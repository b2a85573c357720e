package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class DirectoryLossTest {

  @ParameterizedTest
  @CsvSource({
    "a, a, parts of db are lost",
    "ab, a, the last good copy of parts of db",
    "ab, ab, no data are lost",
    "b, b, no data are lost"
  })
  void onlyALastCopyCostsData(String replicas, String inSync, String words) {
    DirectoryLoss loss = new DirectoryLoss(new ServerId("a"), false);

    loss.add(new VolumeName("db"), List.of(new PartitionState(1, ids(replicas), ids(inSync))));

    assertThat(loss.words()).startsWith(words);
  }

  private static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }
}
