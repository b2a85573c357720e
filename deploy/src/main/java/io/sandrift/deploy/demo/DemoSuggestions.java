package io.sandrift.deploy.demo;

import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the last part of the demo's banner, which suggests commands for the user to try. */
record DemoSuggestions(
    ClusterDemo.DemoOptions wishes,
    DemoCluster cluster,
    Path data,
    HostPort group,
    HostPort admin) {

  List<String> lines() throws IOException {
    List<String> lines = new ArrayList<>();
    for (List<String> paragraph : List.of(mounting(), faults(), anotherServer(), scenes())) {
      lines.add("");
      lines.addAll(paragraph);
    }
    return lines;
  }

  private List<String> mounting() {
    VolumeName name = wishes.volume().name();
    return List.of(
        "To mount volume " + name + ", run this as root, and format the disk that appears:",
        "  iscsiadm -m discovery -t sendtargets -p " + group,
        "  iscsiadm -m node -T " + name.targetName() + " --login",
        "Or use it without root:",
        "  sandrift client bench " + Banner.url(group.toString(), name) + " --seconds 10");
  }

  private List<String> faults() {
    VolumeName name = wishes.volume().name();
    List<String> lines = new ArrayList<>();
    if (!cluster.isReplicated(name)) {
      lines.add("Volume " + name + " has one copy. Give it a second before you kill a server:");
      lines.add("  sandrift volume replicas " + name + " " + DemoCluster.REPLICAS + at());
    } else if (!cluster.isRedundant(name)) {
      lines.add("Volume " + name + " is still being copied. Wait before you kill a server:");
      lines.add("  sandrift volume show " + name + at());
    }
    lines.add(
        "Try it: use the volume, kill any server, and watch. It is started again after "
            + wishes.restartAfter().toSeconds()
            + " s.");
    lines.add("  kill -9 " + cluster.servers().get(0).process().pid());
    lines.add("  sandrift cluster status" + at());
    String disk = DemoDirectory.disksOf(data, 1).resolve("d2").toString();
    String away = data.resolve("unplugged").toString();
    lines.add("Or take a disk away, look, and bring it back:");
    lines.add("  mv " + ShellCommand.of(List.of(disk, away)));
    lines.add("  sandrift disk list" + at());
    lines.add("  mv " + ShellCommand.of(List.of(away, disk)));
    return lines;
  }

  /** Its many options go into a file, which the command line reads after an {@code @}. */
  private List<String> anotherServer() throws IOException {
    int number = wishes.servers() + 1;
    Path options =
        Files.write(
            data.resolve("next-server"),
            cluster
                .flags(number, group, wishes.portal().withPort(0), wishes.admin().withPort(0))
                .stream()
                .map(word -> '"' + word.replaceAll("[\"\\\\]", "\\\\$0") + '"')
                .toList());
    return List.of(
        "To add a server and give it data, run each of these in another terminal:",
        "  sandrift server @" + ShellCommand.of(List.of(options.toString())),
        "  sandrift repartition run --add " + DemoDirectory.idOf(number) + at());
  }

  private List<String> scenes() {
    List<String> lines = new ArrayList<>();
    lines.add("To watch Sandrift at work, press a button at http://" + admin + "/, or start with:");
    for (Scene scene : Scene.values()) {
      lines.add("  sandrift demo --%-10s  # %s".formatted(scene.word, scene.about));
    }
    lines.add("Ctrl-C ends the demo.");
    return lines;
  }

  private String at() {
    return admin.equals(ServerSettings.ADMIN_ADDRESS.defaultValue()) ? "" : " --admin " + admin;
  }
}
