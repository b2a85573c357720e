package io.sandrift.volume.api.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class VolumeViewTest {

  @Test
  void anAnswerKeepsItsFieldsAndTheirOrder() throws IOException {
    JsonNode answer =
        Json.MAPPER.readTree(
            """
            {"name": "db", "id": "1", "sizeBytes": 1048576, "multipath": true, "replicas": 3,
             "minInSync": 2, "maxIops": 10, "maxBytesPerSecond": 0, "burst": "none", "minIops": 0,
             "cacheMode": "auto", "diskClass": "any", "locality": "local", "blockBytes": 512,
             "stripeUnitBytes": 65536, "partitions": 4, "serviceClass": "gold", "labels": {},
             "allocatedBytes": 0, "created": "2026-01-01T00:00:00Z", "target": "iqn",
             "protected": true, "lun": 0, "online": true, "sessions": 1, "localShare": 0.5,
             "urls": [], "lineage": "2", "snapshots": 0, "origin": {"number": 1}, "countedAt": "a",
             "limits": {"maxIops": 10, "maxBytesPerSecond": 0, "burst": "none", "minIops": 5},
             "import": {"incomplete": true, "id": "3"}, "damaged": true}
            """);
    assertThat(AnswerJson.write(AnswerJson.read(answer, VolumeView.class)))
        .hasToString(answer.toString());
  }

  @Test
  void thePropertiesAreThoseOfTheCatalog() {
    JsonNode asked =
        Json.MAPPER
            .createObjectNode()
            .put("sizeBytes", 1 << 20)
            .put("replicas", 3)
            .put("minInSync", 2)
            .put("maxIops", 20)
            .put("minIops", 10);
    VolumeSpec spec = VolumeProperties.read(new VolumeName("db"), asked);
    assertThat(AnswerJson.write(PropertiesView.of(spec.live(), spec.fixed())))
        .hasToString(VolumeProperties.write(spec).toString());
  }
}
