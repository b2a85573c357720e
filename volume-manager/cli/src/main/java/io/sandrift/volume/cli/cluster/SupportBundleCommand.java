package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.support.BundleManifest;
import io.sandrift.volume.text.Words;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift support-bundle}, which saves the status, settings, versions, logs,
 * threads and recent events of all servers in one ZIP file for troubleshooting.
 */
@Command(
    name = "support-bundle",
    description = {
      "Save status, settings, versions, logs, threads and recent events of all servers in one ZIP file.",
      "",
      "It holds no secret and no volume data, but names and addresses of volumes, hosts and users. Needs the role admin."
    },
    exitCodeList = "4:the file exists",
    footer = {"  sandrift support-bundle", "  sandrift support-bundle /tmp/slow-monday.zip"})
public final class SupportBundleCommand implements Runnable {
  private static final String MANIFEST = "/manifest.json";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "A new file, or a directory for sandrift-support-TIME.zip (default: this one).")
  private Path target = Path.of("");

  @Mixin private AdminMixin shared = new AdminMixin();

  private record Manifest(String bundleName, ObjectNode content) {}

  @Override
  public void run() {
    if (Files.exists(target) && !Files.isDirectory(target)) {
      throw new CommandFailure(ExitCode.CONFLICT, target + " exists; name another file");
    }
    AdminClient server = shared.connect();
    if (shared.isTable()) {
      shared.note("Asking all servers...");
    }
    byte[] zip = server.download("/v1/support-bundle");
    try {
      Manifest manifest = manifest(zip);
      Path file = Files.isDirectory(target) ? target.resolve(manifest.bundleName + ".zip") : target;
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.write(file, zip);
      JsonNode result = manifest.content.put("file", file.toString()).put("bytes", zip.length);
      shared.print(
          result, () -> table(Answer.of(result, BundleManifest.class).value(), file, zip.length));
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILURE, "the bundle is not saved: " + FileFailure.describe(e), e);
    }
  }

  private static Manifest manifest(byte[] zip) throws IOException {
    try (ZipInputStream entries = new ZipInputStream(new ByteArrayInputStream(zip))) {
      for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
        if (entry.getName().matches("[\\w-]+" + Pattern.quote(MANIFEST))) {
          return new Manifest(
              entry.getName().replace(MANIFEST, ""),
              Json.read(entries.readAllBytes(), ObjectNode.class));
        }
      }
    }
    throw new IOException("the server's answer is incomplete; repeat");
  }

  private static TextTable table(BundleManifest manifest, Path file, long bytes) {
    TextTable table =
        TextTable.ofPairs()
            .row("File", file.toString())
            .row("Size", size(bytes))
            .row("Servers", Words.listed(manifest.servers()));
    for (BundleManifest.MissingPart part : manifest.missing()) {
      table.row("Missing", part.part() + ": " + part.reason());
    }
    return table;
  }
}
