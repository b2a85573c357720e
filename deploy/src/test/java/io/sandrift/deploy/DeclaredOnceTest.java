package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Sources;
import io.sandrift.load.ensemble.ZnodeTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Facts that have one place in the product's sources, and no copy elsewhere. */
class DeclaredOnceTest {
  private static final Path PROJECT = Path.of("..");

  @Test
  void onlyTheEnumSpellsTheTreesInZooKeeper() throws IOException {
    assertThat(sourcesWith("\"/sandrift[/\"]")).containsExactly("Ensemble.java");
    assertThat(sourcesWith("Ensemble\\.ROOT\\s*\\+")).containsExactly("ZnodeTree.java");
  }

  @Test
  void theLayoutPageListsExactlyTheTrees() throws IOException {
    List<String> listed =
        Files.readAllLines(PROJECT.resolve("docs/contributing/zookeeper-layout.md")).stream()
            .dropWhile(line -> !line.startsWith("| Under `/sandrift`"))
            .takeWhile(line -> line.startsWith("|"))
            .skip(2)
            .flatMap(row -> Pattern.compile("`/([^`]+)`").matcher(row.split("\\|")[1]).results())
            .map(name -> name.group(1))
            .toList();

    assertThat(
            Arrays.stream(ZnodeTree.values())
                .map(tree -> tree.znodeName().replaceFirst("^backup-.*", "backup-*"))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  @Test
  void onlyADiskOpensItsLedger() throws IOException {
    assertThat(sourcesWith("ReplicaMetadataStore\\.open\\(")).containsExactly("Disk.java");
  }

  @Test
  void onlyMembershipChoosesTheServerForAJob() throws IOException {
    assertThat(sourcesWith("Member::started|comparing\\w*\\([^;]*member\\.started\\(\\)"))
        .containsExactly("Membership.java");
    assertThat(
            sourcesWith(
                "(Collections\\.min\\(\\w+\\)|\\.get\\(0\\)\\.id\\(\\)|\\.sorted\\(\\)\\s*\\.findFirst\\(\\))"
                    + "\\s*\\.equals\\([^;{]*\\bself\\b"))
        .isEmpty();
  }

  private static List<String> sourcesWith(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    for (Path file : Sources.main()) {
      if (pattern.matcher(Files.readString(file)).find()) {
        names.add(file.getFileName().toString());
      }
    }
    return names;
  }
}
