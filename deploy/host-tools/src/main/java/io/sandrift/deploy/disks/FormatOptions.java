package io.sandrift.deploy.disks;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every command that formats devices. */
final class FormatOptions {
  @Option(
      names = "--encrypt",
      negatable = true,
      description =
          "Put LUKS beneath the file system (default: if other disks of the cluster have it). In a cluster that encrypts, --no-encrypt agrees to readable data on these disks.")
  @Nullable Boolean encrypts;

  @Option(
      names = "--wipe",
      description =
          "Erase the named devices even if they hold something. Before a device is encrypted, all of it is overwritten, which takes a hard disk hours.")
  boolean wipes;

  @Mixin Consent.Always consent = new Consent.Always();

  @Mixin KeyFile keyFile = new KeyFile();

  boolean refusesEncryption() {
    return Boolean.FALSE.equals(encrypts);
  }

  /** Refuses options that would be ignored. */
  void requireUnused(String advice) {
    if (Boolean.TRUE.equals(encrypts) || wipes || keyFile.file != null) {
      throw new CommandFailure(
          ExitCode.USAGE, "--encrypt, --wipe and --key-file need devices; " + advice);
    }
  }

  static final class KeyFile {
    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description =
            "The output of 'sandrift disk key'; - reads standard input (default: the cluster's key).")
    private @Nullable Path file;

    private List<String> keys = List.of();

    List<String> keys() throws IOException {
      if (file != null && keys.isEmpty()) {
        String digits = TextFile.read(file).replaceAll("[\\s-]", "").toLowerCase(Locale.ROOT);
        if (!digits.matches("([0-9a-f]{64})+")) {
          throw new CommandFailure(
              ExitCode.USAGE,
              file
                  + " has no disk key; expected 64 hexadecimal digits, as 'sandrift disk key' or 'openssl rand -hex 32' prints them");
        }
        keys =
            Pattern.compile(".{64}").matcher(digits).results().map(each -> each.group()).toList();
      }
      return keys;
    }
  }
}
