package io.sandrift.deploy.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.devices.DiskLabelReader.Inspection;
import io.sandrift.deploy.devices.FakeDevices;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.disks.DiskNeedsView;
import io.sandrift.volume.api.disks.DiskNeedsView.Dependents;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The device is in the machine of server a, and the catalog lists the disk b:d1. */
class WipeCheckTest {
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final UUID LISTED = new UUID(2, 1);
  private static final Device DEVICE = FakeDevices.withXfs("sandrift-1", "S1");

  @ParameterizedTest
  @CsvSource({
    "1, 1, running, db, 'b:d1, with copies of db, log, and the last copy of db'",
    "1, 1, running, , disk remove b:d1",
    "1, 1, down, , server remove b",
    "1, 1, removed, db, recover or delete",
    "9, 1, running, , disk remove b:d1",
    "1, 9, down, , must run to tell"
  })
  void aDiskThatMayBeNeededIsRefused(
      int cluster, int id, String server, String lastCopy, String words) {
    assertThatThrownBy(
            () -> check(server, lastCopy, "ok", "").require(DEVICE, labelled(cluster, id)))
        .hasMessageContaining(words);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 9, running, a former disk of server b",
    "1, 1, removed, a former disk of server b",
    "9, 9, down, server b of another cluster"
  })
  void aDiskThatIsNotNeededIsNamed(int cluster, int id, String server, String words) {
    assertThat(check(server, null, "missing", "").require(DEVICE, labelled(cluster, id)))
        .contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "sandrift-1, false, missing, S1, true",
    "sandrift-1, false, missing, '', true",
    "sandrift-1, false, ok, S1, true",
    "sandrift-1, false, missing, S2, false",
    "sandrift-1, true, missing, '', false",
    "photos, false, missing, S1, true",
    "photos, false, missing, '', false",
    "photos, false, ok, S1, true",
    "photos, true, ok, S1, true",
    "photos, false, ok, S2, false"
  })
  void withoutALabelTheSerialNumberDecides(
      String fileSystem, boolean isClean, String state, String serial, boolean isRefused) {
    String said;
    try {
      said =
          check("running", null, state, serial)
              .require(
                  FakeDevices.withXfs(fileSystem, "S1"),
                  List.of(new Inspection(Optional.empty(), false, isClean, Optional.empty())));
    } catch (CommandFailure e) {
      said = e.getMessage();
    }

    assertThat(said.contains("may be the disk b:d1, with copies of db"))
        .as(said)
        .isEqualTo(isRefused);
  }

  @ParameterizedTest
  @CsvSource({"missing, true", "unknown, true", "spun-down, true", "'', true", "ok, false"})
  void aDiskInAStateThatIsNotKnownMayBeTheDevice(String state, boolean isRefused) {
    List<Inspection> unlabelled =
        List.of(new Inspection(Optional.empty(), false, true, Optional.empty()));
    WipeCheck elsewhere = check("running", null, state, "S1");
    WipeCheck ofItsServer = new WipeCheck("b", elsewhere.listed(), elsewhere.needs());

    Throwable refusal =
        catchThrowable(() -> ofItsServer.require(FakeDevices.withXfs("photos", "S1"), unlabelled));

    assertThat(refusal instanceof CommandFailure).isEqualTo(isRefused);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"cluster", "running", "removed", "disks", "id", "name", "volumes", "lastCopies"})
  void needsThatLackAFieldAreNotBelieved(String field) {
    ObjectNode needs = AnswerJson.write(check("running", "db", "ok", "").needs().apply("b"));
    assertThat(Answer.of(needs, DiskNeedsView.class).value().disks()).hasSize(2);

    needs.findParent(field).remove(field);

    assertThatThrownBy(() -> Answer.of(needs, DiskNeedsView.class))
        .isInstanceOf(CommandFailure.class);
  }

  @Test
  void withoutAClusterNoServersDiskIsErased() {
    assertThatThrownBy(
            () -> WipeCheck.withoutCluster(FakeDevices.withXfs("tank", ""), labelled(9, 9)))
        .hasMessageContaining("a disk of server b");
  }

  @Test
  void wipefsOverrulesTheSerialNumber() {
    assertThat(
            check("down", "db", "missing", "S1").require(FakeDevices.afterWipefs("S1"), List.of()))
        .contains("unknown kind");
  }

  @ParameterizedTest
  @CsvSource({"running,", "down,", "removed, db"})
  void aDataDirectoryThatMayBeNeededIsRefused(String server, String lastCopy) {
    assertThatThrownBy(() -> check(server, lastCopy, "ok", "").require(DEVICE, dataOf("b")))
        .hasMessageContaining("b:data-dir, with copies of db, log");
  }

  @ParameterizedTest
  @CsvSource({"b, removed", "stranger, down"})
  void aDataDirectoryFromOutsideTheClusterIsNamed(String name, String server) {
    assertThat(check(server, null, "ok", "").require(DEVICE, dataOf(name)))
        .contains("data directory of server " + name);
  }

  @Test
  void withoutAClusterNoDataDirectoryIsErased() {
    assertThatThrownBy(() -> WipeCheck.withoutCluster(DEVICE, dataOf("b")))
        .hasMessageContaining("a disk of server b");
  }

  @Test
  void aDiskThatAnotherMachineMayHaveMountedIsRefused() {
    List<Inspection> former =
        List.of(new Inspection(labelled(1, 9).get(0).label(), false, false, Optional.empty()));
    List<Inspection> foreign =
        List.of(new Inspection(Optional.empty(), false, false, Optional.empty()));

    assertThatThrownBy(() -> check("running", null, "ok", "").require(DEVICE, former))
        .hasMessageContaining("in use by another machine");
    assertThatThrownBy(() -> WipeCheck.withoutCluster(DEVICE, foreign))
        .hasMessageContaining("wipefs --all /dev/sdx");
  }

  private static List<Inspection> dataOf(String server) {
    return List.of(new Inspection(Optional.empty(), false, true, Optional.of(server)));
  }

  private static List<Inspection> labelled(int cluster, int id) {
    DiskLabel label =
        new DiskLabel(
            new UUID(2, id), new UUID(1, cluster), new ServerId("b"), new UUID(3, 1), "/");
    return List.of(new Inspection(Optional.of(label), false, true, Optional.empty()));
  }

  private static WipeCheck check(String server, String lastCopy, String state, String serial) {
    DiskView listed =
        Answer.of(
                Json.MAPPER.valueToTree(
                    Map.of(
                        "server",
                        "b",
                        "name",
                        "d1",
                        "state",
                        state,
                        "drives",
                        List.of(Map.of("serial", serial)))),
                DiskView.class)
            .value();
    Dependents need =
        new Dependents(
            LISTED, "d1", List.of("db", "log"), lastCopy == null ? List.of() : List.of(lastCopy));
    Dependents first =
        new Dependents(new UUID(0, 0), "data-dir", need.volumes(), need.lastCopies());
    Dependents unused = new Dependents(first.id(), first.name(), List.of(), List.of());
    return new WipeCheck(
        "a",
        List.of(listed),
        name ->
            new DiskNeedsView(
                CLUSTER,
                server.equals("running"),
                server.equals("removed"),
                name.equals("b") ? List.of(first, need) : List.of(unused)));
  }
}
