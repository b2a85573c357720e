package io.sandrift.volume.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class VolumePropertiesTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final VolumeName NAME = new VolumeName("demo");
  private static final VolumeSpec SPEC = VolumeSpec.of(NAME, 1L << 30);

  /** A record as the first release wrote it. */
  private static final String RECORD =
      "{\"format\":1,\"id\":\"59cd9ab3-fa6b-4cf4-aae7-b65d6185e7b7\",\"name\":\"demo\","
          + "\"sizeBytes\":1073741824,\"blockBytes\":512,\"stripeUnitBytes\":1048576,"
          + "\"partitions\":64,\"serviceClass\":\"default\","
          + "\"created\":\"2026-11-27T03:38:47.550Z\"}";

  private static final Volume VOLUME =
      new Volume(
          VolumeId.parse("59cd9ab3-fa6b-4cf4-aae7-b65d6185e7b7"),
          SPEC,
          Instant.parse("2026-11-27T03:38:47.550Z"),
          3);

  @Test
  void aRecordInZooKeeperKeepsItsReleasedBytes() throws Exception {
    assertThat(text(VolumeJson.encode(VOLUME))).isEqualTo(RECORD);
    assertThat(text(VolumeJson.encode(VOLUME.changed(json("{'multipath':true}")))))
        .isEqualTo(RECORD.replace("}", ",\"multipath\":true}"));
  }

  @Test
  void aRecordOfTheFirstReleaseIsRead() {
    assertThat(VolumeJson.decode(bytes(RECORD), 3)).isEqualTo(VOLUME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"partitions", "stripeUnitBytes", "blockBytes", "serviceClass", "id"})
  void aRecordWithoutARequiredFieldIsRefusedAndNotFilledIn(String field) throws Exception {
    ObjectNode damaged = (ObjectNode) JSON.readTree(RECORD);
    damaged.remove(field);
    assertThatThrownBy(() -> VolumeJson.decode(bytes(damaged.toString()), 0))
        .isInstanceOf(DamagedCatalogException.class)
        .hasMessageContaining(field);
  }

  @Test
  void fieldsOfANewerVersionSurviveAChange() throws Exception {
    byte[] newer = bytes(RECORD.replace("}", ",\"multipath\":true,\"colour\":\"blue\"}"));
    Volume changed =
        VolumeJson.decode(newer, 0).changed(json("{'sizeBytes':2147483648,'multipath':false}"));
    assertThat(text(VolumeJson.encode(changed, newer)))
        .isEqualTo(
            RECORD.replace("1073741824", "2147483648").replace("}", ",\"colour\":\"blue\"}"));
  }

  static List<VolumeProperty> properties() {
    return VolumeProperties.ALL;
  }

  @ParameterizedTest
  @MethodSource("properties")
  void theDocumentedLimitsAreEnforced(VolumeProperty property) {
    JsonNode schema = property.schema();
    List<Long> allowed = new ArrayList<>();
    List<Long> refused = new ArrayList<>();
    if (schema.has("minimum")) {
      allowed.add(schema.path("minimum").asLong());
      refused.add(schema.path("minimum").asLong() - 1);
    }
    if (schema.has("maximum")) {
      allowed.add(schema.path("maximum").asLong());
      refused.add(schema.path("maximum").asLong() * 2);
    }
    for (JsonNode choice : schema.path("enum")) {
      allowed.add(choice.asLong());
      refused.add(choice.asLong() * 2);
    }
    for (long value : allowed) {
      ObjectNode asked =
          VolumeProperties.write(SPEC).set(property.field(), LongNode.valueOf(value));
      assertThat(VolumeProperties.write(VolumeProperties.read(NAME, asked)).toString())
          .isEqualTo(asked.toString());
    }
    for (long value : refused) {
      ObjectNode asked =
          VolumeProperties.write(SPEC).set(property.field(), LongNode.valueOf(value));
      assertThatThrownBy(() -> VolumeProperties.read(NAME, asked))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(String.valueOf(value));
    }
  }

  @ParameterizedTest
  @MethodSource("properties")
  void aValueOfAnotherTypeIsRefusedWithTheExpectedType(VolumeProperty property) {
    ObjectNode asked = VolumeProperties.write(SPEC).putNull(property.field());
    assertThatThrownBy(() -> VolumeProperties.read(NAME, asked))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(property.description());
  }

  @Test
  void aRepeatedCreationNeedNotNameLaterChanges() throws Exception {
    VolumeSpec now = VolumeProperties.change(SPEC, json("{'multipath':true}"));
    assertThat(VolumeProperties.difference(now, json("{'sizeBytes':1073741824}"))).isEmpty();
    assertThat(
            VolumeProperties.difference(
                now, json("{'sizeBytes':2147483648,'multipath':false,'partitions':8}")))
        .isEqualTo("its size is 1GiB, its multipath is yes, its partitions are 64");
  }

  @Test
  void aRepeatedCreationComparesOnlyTheGivenProperties() throws Exception {
    VolumeSpec there =
        VolumeProperties.read(NAME, json("{'sizeBytes':1073741824,'partitions':8,'replicas':2}"));
    assertThat(VolumeProperties.difference(there, json("{'sizeBytes':1073741824}"))).isEmpty();
    assertThat(VolumeProperties.difference(there, json("{'sizeBytes':1073741824,'replicas':1}")))
        .isEqualTo("its replicas are 2");
  }

  @Test
  void aRecordThatNamesNoReplicasHasOne() {
    assertThat(VolumeJson.decode(bytes(RECORD), 3).live().replicas()).isOne();
  }

  @Test
  void replicasCannotFallBelowMinInSync() throws Exception {
    Volume careful = VOLUME.changed(json("{'replicas':2,'minInSync':2}"));
    assertThatThrownBy(() -> careful.changed(json("{'replicas':1}")))
        .hasMessageContaining("min-in-sync 2 is more than replicas 1");
  }

  @Test
  void fixedPropertiesDoNotChange() throws Exception {
    assertThat(VolumeProperties.change(SPEC, json("{'partitions':8}"))).isEqualTo(SPEC);
  }

  private static JsonNode json(String text) throws Exception {
    return JSON.readTree(text.replace('\'', '"'));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
