package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.UnavailableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary's gates after far more logins than they can remember. */
@Tag("S12")
class ManyLoginsTest {

  /** As ZooKeeper would have them. */
  private record Logins(Map<String, Long> epochs, long asOf) implements ValidLogins {

    @Override
    public boolean allows(String nexus, long epoch) {
      return epoch >= epochs.getOrDefault(nexus, asOf + 1);
    }
  }

  private final NexusGates gates = new NexusGates(request -> {}, this::readLogins);
  private final Map<String, Long> valid = new HashMap<>();
  private long lastEpoch;
  private boolean isZooKeeperUp = true;

  private CompletableFuture<ValidLogins> readLogins() {
    return isZooKeeperUp
        ? CompletableFuture.completedFuture(new Logins(Map.copyOf(valid), lastEpoch))
        : CompletableFuture.failedFuture(new UnavailableException("down"));
  }

  @Test
  void anOldLoginThatIsStillValidGetsIn() {
    long epoch = take("server/b");
    comeAndGo(3 * NexusGates.MAX_REMEMBERED_EPOCHS);
    assertThat(isAdmitted("server/b", epoch)).isTrue();
  }

  @Test
  void anOldLoginThatWasReplacedStaysOut() {
    long replaced = take("host");
    assertThat(isAdmitted("host", take("host"))).isTrue();
    comeAndGo(3 * NexusGates.MAX_REMEMBERED_EPOCHS);
    assertThat(isAdmitted("host", replaced)).isFalse();
  }

  @Test
  void anOldLoginIsDecidedOnceZooKeeperIsBack() {
    long epoch = take("server/b");
    isZooKeeperUp = false;
    comeAndGo(2 * NexusGates.MAX_REMEMBERED_EPOCHS);
    assertThat(gates.isUndecided("server/b", epoch)).isTrue();

    isZooKeeperUp = true;

    assertThat(gates.isUndecided("server/b", epoch)).as("this asks for a reading").isTrue();
    assertThat(gates.isUndecided("server/b", epoch)).isFalse();
    assertThat(isAdmitted("server/b", epoch)).isTrue();
  }

  private long take(String nexus) {
    valid.put(nexus, ++lastEpoch);
    return lastEpoch;
  }

  private void comeAndGo(int logins) {
    for (int i = 0; i < logins; i++) {
      String nexus = "qemu " + i;
      assertThat(isAdmitted(nexus, take(nexus))).isTrue();
      valid.remove(nexus);
      lastEpoch++;
    }
  }

  private boolean isAdmitted(String nexus, long epoch) {
    List<NexusGate> answers = new ArrayList<>();
    gates.open(nexus, epoch, 0, null, answers::add);
    if (answers.get(0) == null) {
      return false;
    }
    gates.close(answers.get(0));
    return true;
  }
}
