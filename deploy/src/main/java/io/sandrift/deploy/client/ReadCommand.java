package io.sandrift.deploy.client;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.deploy.images.Cleanup;
import io.sandrift.deploy.images.PartialFile;
import io.sandrift.deploy.images.Progress;
import io.sandrift.deploy.images.TransferWindow;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.SizeConverter;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.TextFile;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift client read}: copies a byte range of an iSCSI device to a file or to standard
 * output.
 */
@Command(
    name = "read",
    description = "Copy a part of a device, or all of it, to a file or to standard output.",
    exitCodeList = {ClientExit.FAILURE_LINE, ClientExit.UNREACHABLE_LINE},
    footer = {
      "  sandrift client read iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0 --output"
          + " disk.img",
      "  sandrift client read iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0 --offset 1MiB"
          + " --length 4KiB | xxd"
    })
final class ReadCommand implements Runnable {

  static final int REQUEST_BYTES = 1024 * 1024;
  static final int DEPTH = 8;

  @Parameters(paramLabel = "URL", description = "iscsi://host[:port][,host[:port]...]/target/lun")
  private String url = "";

  @Option(
      names = "--offset",
      paramLabel = "SIZE",
      defaultValue = "0",
      converter = SizeConverter.class,
      description = "Where to begin (default ${DEFAULT-VALUE}).")
  private ByteSize offset = new ByteSize(0);

  @Option(
      names = "--length",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "How much to read (default: to the device's end).")
  private @Nullable ByteSize length;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      defaultValue = "-",
      description =
          "Where to write it; - is standard output (the default). A file appears when it is complete, and only you can read it.")
  private String output = "-";

  @Mixin private InitiatorMixin how = new InitiatorMixin();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    InitiatorOptions options = how.options(DEPTH);
    try (Initiator initiator = new Initiator(options);
        BlockDevice device = how.open(initiator, how.url(url), options)) {
      long begin = offset.bytes();
      long bytes = length == null ? device.sizeBytes() - begin : length.bytes();
      if (begin > device.sizeBytes() || bytes > device.sizeBytes() - begin) {
        throw new ParameterException(
            spec.commandLine(),
            "the device ends at "
                + device.sizeBytes()
                + " bytes; "
                + bytes
                + " bytes at "
                + begin
                + " are beyond that");
      }
      Path file = Path.of(output);
      boolean isStandard = TextFile.isStandard(file);
      if (isStandard || (Files.exists(file) && !Files.isRegularFile(file))) {
        try (OutputStream out =
            isStandard ? new FileOutputStream(FileDescriptor.out) : Files.newOutputStream(file)) {
          copy(device, begin, bytes, out);
        }
      } else {
        copyToFile(device, begin, bytes, new PartialFile(file, true));
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILURE, FileFailure.describe(e), e);
    }
  }

  private void copyToFile(BlockDevice device, long begin, long bytes, PartialFile file)
      throws IOException {
    try (Cleanup cleanup = new Cleanup(spec.commandLine().getErr())) {
      // Ctrl-C skips the cleanup.
      file.path().toFile().deleteOnExit();
      file.createTemporarily(cleanup);
      try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
        copy(device, begin, bytes, Channels.newOutputStream(channel));
        channel.force(true);
      }
      file.complete(() -> {});
    }
  }

  private void copy(BlockDevice device, long begin, long bytes, OutputStream out)
      throws IOException {
    Progress progress = new Progress(spec.commandLine().getErr(), "read", bytes);
    int block = device.blockBytes();
    long[] written = {0};
    TransferWindow window =
        new TransferWindow(
            DEPTH,
            buffer -> {
              out.write(
                  buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
              written[0] += buffer.remaining();
              progress.at(written[0]);
            });
    for (long at = begin; at < begin + bytes; ) {
      // Requests cover whole blocks, so the extra bytes are trimmed afterwards.
      long start = at - at % block;
      long end = Math.min(begin + bytes, start + REQUEST_BYTES);
      int whole = (int) ((end - start + block - 1) / block * block);
      ByteBuffer buffer = ByteBuffer.allocate(whole);
      ByteBuffer wanted = buffer.slice((int) (at - start), (int) (end - at));
      window.add(device.readAsync(start, buffer), wanted);
      at = end;
    }
    window.drain();
    out.flush();
    progress.end(written[0]);
  }
}
