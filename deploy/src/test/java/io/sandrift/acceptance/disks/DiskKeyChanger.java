package io.sandrift.acceptance.disks;

import io.sandrift.deploy.devices.BootFiles;
import io.sandrift.deploy.devices.DiskKeyChange;
import io.sandrift.deploy.devices.DiskPrograms;
import io.sandrift.deploy.devices.FormattedDisk;
import io.sandrift.deploy.linux.LinuxSystem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * The program that {@code disk_key_cuts.py} interrupts. It gives one disk each key that it reads
 * from its input, and answers with a line. Its arguments are the machine's /etc and the disk's
 * UUID.
 */
public final class DiskKeyChanger {
  private DiskKeyChanger() {}

  public static void main(String[] arguments) throws IOException {
    BootFiles files = new BootFiles(Path.of(arguments[0]), Path.of("/srv/sandrift"));
    FormattedDisk disk = new FormattedDisk(files.root().resolve("d1"), arguments[1], true);
    DiskKeyChange change = new DiskKeyChange(new DiskPrograms(new LinuxSystem()), files);
    BufferedReader keys =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String key = keys.readLine(); key != null; key = keys.readLine()) {
      try {
        change.run(disk, key, List.of());
        System.out.println("done");
      } catch (IOException e) {
        System.out.println(e);
      }
    }
  }
}
