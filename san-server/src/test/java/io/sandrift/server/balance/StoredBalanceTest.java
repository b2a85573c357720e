package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D2")
class StoredBalanceTest {

  @Test
  void anEarlierServerReadsAvoidedWhereSomeCopiesAreAside() throws IOException {
    List<BalanceState.Copy> aside = List.of(new BalanceState.Copy(VolumeId.random(), 3));
    DiskOrServer part = DiskOrServer.of(new ServerId("a"));
    SlowPart slow = new SlowPart(part, Standing.ASIDE, "", Instant.EPOCH, 1, 60, true, 2, aside);
    BalanceState state = new BalanceState(BalanceMode.FULL, true, List.of(slow), List.of());

    byte[] stored = BalanceTable.stored(state);

    assertThat(Json.read(stored, JsonNode.class).at("/slow/0/standing").asText())
        .isEqualTo("avoided");
    assertThat(Json.readStored(stored, 1, BalanceState.class)).isEqualTo(state);
  }
}
