package io.sandrift.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The most volumes of one backup, and the most jobs of one server. */
@Tag("S11")
@Tag("long")
@Timeout(600)
class BackupLimitsIT {
  @TempDir private Path files;

  private BackupSite site;

  @BeforeEach
  void start() throws Exception {
    site = new BackupSite(files.resolve("site"));
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @Test
  @AtLimit("volumes in one backup create")
  void sixtyFourVolumesWithTheLongestNamesAndLabelsAreOneBackup() throws Exception {
    addTarget("nas");
    String labels = new Labels(Longest.labels()).toString().replace(",", " --label ");
    List<String> names = IntStream.range(0, 65).mapToObj(Longest::name).toList();
    names.forEach(
        name ->
            site.run("volume create " + name + " --size 1MiB --partitions 1 --label " + labels));
    site.write(names.get(63), 0, 4096, 1);

    assertThat(site.run(ExitCode.USAGE, "backup create --to nas " + String.join(" ", names)))
        .contains("1 to 64 volumes");
    site.run("backup create --to nas " + String.join(" ", names.subList(0, 64)));

    assertThat(site.json("backup list nas").required("backups")).hasSize(64);
    site.run("backup restore nas " + names.get(63) + " --as restored");
    site.run("access open restored");
    site.assertHolds("restored", site.content(names.get(63)));
  }

  @Test
  @AtLimit("backup jobs that a server runs at once")
  void sixJobsRunWithTwoForOneTargetAndTheNextBeginsWhenOneEnds() throws Exception {
    List<String> jobs = new ArrayList<>();
    for (String target : List.of("a", "b", "c", "d")) {
      addTarget(target);
    }
    for (String target : List.of("a", "a", "a", "b", "b", "c", "c", "d")) {
      String volume = Longest.name(jobs.size());
      site.run("volume create " + volume + " --size 32MiB --partitions 1");
      site.write(volume, 0, 32 * BackupSite.MIB, jobs.size());
      jobs.add(
          site.json("backup create " + volume + " --rate 64KiB/s --no-wait --to " + target)
              .required("id")
              .asText());
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .during(Duration.ofSeconds(2))
        .until(() -> waiting().equals(Set.of(jobs.get(2), jobs.get(7))));

    site.run("backup cancel " + jobs.get(3));

    await().atMost(Duration.ofMinutes(1)).until(() -> waiting().equals(Set.of(jobs.get(2))));
  }

  private Set<String> waiting() throws IOException {
    Set<String> ids = new HashSet<>();
    for (JsonNode job : site.json("backup status").required("jobs")) {
      if (job.required("server").asText().isEmpty()) {
        ids.add(job.required("id").asText());
      }
    }
    return ids;
  }

  private void addTarget(String name) throws IOException {
    site.run(
        "backup target add %s file://%s --no-encryption"
            .formatted(name, Files.createDirectory(files.resolve(name))));
  }
}
