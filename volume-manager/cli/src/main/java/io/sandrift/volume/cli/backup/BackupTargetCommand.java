package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.backups.BackupStatusView;
import io.sandrift.volume.api.backups.BackupTargetRequest;
import io.sandrift.volume.api.backups.BackupTargetView;
import io.sandrift.volume.backup.format.BackupKey;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.Times;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift backup target}, which manages backup targets, the S3 buckets and
 * directories that hold backups, with its subcommands {@code add}, {@code list} and {@code remove}.
 */
@Command(
    name = "target",
    description = "Add, list and remove the places that hold backups.",
    subcommands = {
      BackupTargetCommand.Add.class,
      BackupTargetCommand.Listing.class,
      BackupTargetCommand.Remove.class
    },
    footer = "  sandrift backup target list")
final class BackupTargetCommand {

  private static TextTable table(List<BackupTargetView> targets) {
    TextTable table = TextTable.headed("TARGET", "URL", "ENCRYPTED", "USE", "IMMUTABLE FOR");
    for (BackupTargetView target : targets) {
      String asOf = target.asOf() == null ? "" : ", as of " + target.asOf();
      table.row(
          target.name(),
          target.url(),
          target.encrypted() ? "yes" : "no",
          target.writable() ? "read and write" : "read only" + asOf,
          target.immutableSeconds() == null
              ? "-"
              : Words.rounded(Duration.ofSeconds(target.immutableSeconds())));
    }
    return table;
  }

  @Command(
      name = "add",
      description = {
        "Add an S3 bucket or a directory, new or with backups. Repeat it to change credentials.",
        "",
        "A directory must be mounted at every server. Without the key no backup can be restored, so keep"
            + " a copy outside the cluster."
      },
      footer = {
        "  sandrift backup target add offsite s3://bucket/sandrift --endpoint https://s3.example.com --credentials-file s3.ini --key-file offsite.key",
        "  sandrift backup target add vault s3://locked/sandrift --profile backup --immutable-for 30d",
        "  sandrift backup target add nas /mnt/nas/sandrift"
      })
  static final class Add implements Runnable {

    @Parameters(
        index = "0",
        paramLabel = "TARGET",
        converter = NameConverter.class,
        description = "A name for it.")
    private @Nullable VolumeName name;

    @Parameters(
        index = "1",
        paramLabel = "URL",
        description = "s3://BUCKET/PREFIX or a directory's absolute path.")
    private String url = "";

    @Option(
        names = "--endpoint",
        paramLabel = "URL",
        description = "The S3 server, unless it is Amazon's.")
    private String endpoint = "";

    @Option(
        names = "--region",
        paramLabel = "REGION",
        description = "The bucket's region, unless it is us-east-1.")
    private String region = "";

    @Option(
        names = "--credentials-file",
        paramLabel = "FILE",
        description =
            "With lines aws_access_key_id = ... and aws_secret_access_key = ...; else the variables of these names, in capitals, or ~/.aws/credentials are used.")
    private @Nullable Path credentialsFile;

    @Option(
        names = "--profile",
        paramLabel = "NAME",
        description = "The section of the credentials file; AWS_PROFILE or 'default' by default.")
    private @Nullable String profile;

    @Option(
        names = "--immutable-for",
        paramLabel = "TIME",
        description =
            "Lock each new backup for at least that long and at most twice, such as 30d; 'off' ends this. Nobody can lift a lock. The bucket needs Object Lock.")
    private @Nullable String immutableFor;

    @Option(
        names = "--as-of",
        paramLabel = "TIME",
        description =
            "Only read, and only the immutable backups that the store had at that time, such as '2026-11-27 04:00'. This leaves out an intruder's forgeries.")
    private @Nullable String asOf;

    @Option(
        names = "--endpoint-ca-file",
        paramLabel = "FILE",
        description = "Certificate of the S3 server's authority, if it is a private one.")
    private @Nullable Path authorityFile;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description =
            "The encryption key; TARGET.key by default. A new key is made if the file is missing.")
    private @Nullable Path keyFile;

    @Option(names = "--no-encryption", description = "Store the backups unencrypted.")
    private boolean isPlain;

    @Option(names = "--read-only", description = "Only restore and verify there.")
    private boolean isReadOnly;

    @Option(
        names = "--take-over",
        description = "Write there in place of another cluster, which must be off.")
    private boolean takesOver;

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      if (isPlain && keyFile != null) {
        throw shared.misuse("give --key-file or --no-encryption, not both");
      }
      try {
        add(shared.connect(), requestWithKey());
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.USAGE, FileFailure.describe(e), e);
      }
    }

    /** Reads all but the key, so that a mistake in an option leaves no new key behind. */
    private Function<String, BackupTargetRequest> requestWithKey() throws IOException {
      String authority = authorityFile == null ? "" : TextFile.read(authorityFile);
      String time = asOf == null ? "" : parsedTime(asOf);
      S3Credentials credentials = url.startsWith("s3:") ? credentials() : null;
      return key ->
          new BackupTargetRequest(
              url,
              endpoint,
              region,
              authority,
              credentials == null ? "" : credentials.accessKeyId(),
              credentials == null ? "" : credentials.secretAccessKey(),
              key,
              !isPlain,
              isReadOnly,
              takesOver,
              Objects.requireNonNullElse(immutableFor, ""),
              time);
    }

    private static String parsedTime(String typed) {
      try {
        return Times.parse(typed, ZonedDateTime.now(ZoneId.systemDefault())).toString();
      } catch (IllegalArgumentException e) {
        throw new CommandFailure(ExitCode.USAGE, "--as-of: " + e.getMessage(), e);
      }
    }

    private S3Credentials credentials() throws IOException {
      S3Credentials credentials = S3Credentials.find(credentialsFile, profile, System.getenv());
      if (credentialsFile == null
          && profile == null
          && credentials.source().startsWith("profile")) {
        shared.warn("the credentials are those of " + credentials.source());
      }
      return credentials;
    }

    private void add(AdminClient server, Function<String, BackupTargetRequest> withKey)
        throws IOException {
      Path file = keyFile == null ? Path.of(name + ".key") : keyFile;
      boolean isNewKey = !isPlain && !TextFile.isStandard(file) && Files.notExists(file);
      if (isNewKey) {
        writeNewKey(file);
      }
      Answer<BackupTargetView> target;
      try {
        target =
            server.put(
                BackupMixin.target(String.valueOf(name)),
                withKey.apply(isPlain ? "" : SecretFile.token(file)),
                BackupTargetView.class);
      } catch (CommandFailure e) {

        if (isNewKey && !mayHaveUsedKey(e)) {
          Files.delete(file);
        } else if (isNewKey) {
          shared.warn(
              "the new key stays in "
                  + file
                  + ", since the target may have it already; a repetition uses it");
        }
        throw e;
      }
      shared.print(target, added -> table(List.of(added)));
      if (!isPlain) {
        shared.warn(
            "without the key in "
                + file
                + " no backup can be restored; keep a copy outside the cluster");
      }
      shared.warnAll(target.value().warnings());
      if (!isReadOnly && asOf == null && !target.value().writable()) {
        shared.warn(
            "another cluster writes there, so this one only reads; if that one is gone, repeat with --take-over");
      }
    }

    /** Whether the target may have been made with the key before the failure. */
    private static boolean mayHaveUsedKey(CommandFailure failure) {
      return failure.exitCode() == ExitCode.UNREACHABLE
          || (failure.exitCode() == ExitCode.FAILURE
              && !String.valueOf(failure.getMessage()).contains(TargetException.NO_DIRECTORY));
    }

    private static void writeNewKey(Path file) throws IOException {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(
          file, BackupKey.generate() + "\n", StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = "List the targets.",
      footer = "  sandrift backup target list")
  static final class Listing implements Runnable {

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      Answer<BackupStatusView> status = BackupMixin.status(shared.connect());
      shared.print(
          ((ObjectNode) status.json()).retain("targets"), () -> table(status.value().targets()));
    }
  }

  @Command(
      name = "remove",
      description = "Forget a target and its key. Its backups stay where they are.",
      footer = "  sandrift backup target remove nas")
  static final class Remove implements Runnable {

    @Parameters(index = "0", paramLabel = "TARGET", description = "Name of the target.")
    private String name = "";

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      shared.connect().delete(BackupMixin.target(name));
      shared.printResult(
          BackupMixin.object().put("removed", name),
          "Target '" + name + "' is removed. Its backups stay.");
    }
  }
}
