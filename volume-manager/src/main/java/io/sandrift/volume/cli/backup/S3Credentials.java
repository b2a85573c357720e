package io.sandrift.volume.cli.backup;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * An access key, from the file that the user names or from two environment variables; never from
 * elsewhere.
 */
record S3Credentials(String accessKeyId, String secretAccessKey) {

  private static final String ID = "aws_access_key_id";
  private static final String SECRET = "aws_secret_access_key";

  static S3Credentials of(Map<String, String> environment) {
    String id = environment.getOrDefault(ID.toUpperCase(Locale.ROOT), "");
    String secret = environment.getOrDefault(SECRET.toUpperCase(Locale.ROOT), "");
    if (id.isEmpty() || secret.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give --credentials-file, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    return new S3Credentials(id, secret);
  }

  static S3Credentials read(Path file) throws IOException {
    SecretFile.requirePrivate(file);
    String text = TextFile.read(file);
    return new S3Credentials(value(text, ID, file), value(text, SECRET, file));
  }

  private static String value(String text, String key, Path file) throws IOException {
    List<String> values =
        Pattern.compile("(?im)^\\h*" + key + "\\h*=\\h*(\\S+)\\h*$")
            .matcher(text)
            .results()
            .map(line -> line.group(1))
            .toList();
    if (values.size() != 1) {
      throw new IOException(
          "%s has %d lines '%s = ...'; it needs one".formatted(file, values.size(), key));
    }
    return values.get(0);
  }

  @Override
  public String toString() {
    return accessKeyId;
  }
}
