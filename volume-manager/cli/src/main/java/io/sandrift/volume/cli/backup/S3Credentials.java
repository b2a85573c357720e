package io.sandrift.volume.cli.backup;

import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An S3 access key. It is looked up as Amazon's tools do: in a given file, in the environment, or
 * in {@code ~/.aws/credentials}.
 *
 * @param source where it was found, for the user
 */
record S3Credentials(String accessKeyId, String secretAccessKey, String source) {

  private static final String ID = "aws_access_key_id";
  private static final String SECRET = "aws_secret_access_key";
  private static final String TOKEN = "aws_session_token";
  private static final String DEFAULT = "default";
  private static final String COMMENT = "(?:\\h+[#;].*|;)?";
  private static final Pattern SECTION =
      Pattern.compile("\\[\\h*(?:profile\\h+)?(.+?)\\h*]" + COMMENT);
  private static final Pattern SETTING =
      Pattern.compile(
          "(?i)(?:export\\h+)?(?:aws_)?(access_key_id|secret_access_key|session_token)\\h*[=:]\\h*(.*)");
  private static final Pattern VALUE = Pattern.compile("([\"']?)([^\\s\"']*?)\\1" + COMMENT);

  /**
   * Takes the file or the profile that the user names, else the variables, else ~/.aws/credentials.
   */
  static S3Credentials find(
      @Nullable Path file, @Nullable String profile, Map<String, String> environment)
      throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (String key : new String[] {ID, SECRET, TOKEN}) {
      variables.put(
          key, Words.stripped(environment.getOrDefault(key.toUpperCase(Locale.ROOT), "")));
    }
    if (file == null && profile == null && !variables.getOrDefault(ID, "").isEmpty()) {
      return of(variables, "the environment");
    }
    Path path = file;
    if (path == null) {
      String usual = environment.getOrDefault("HOME", "~") + "/.aws/credentials";
      path = Path.of(environment.getOrDefault("AWS_SHARED_CREDENTIALS_FILE", usual));
      if (Files.notExists(path)) {
        throw new IOException(
            "there is no %s; give --credentials-file, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                .formatted(path));
      }
    }
    SecretFile.requirePrivate(path);
    Map<String, Map<String, String>> profiles = profiles(path);
    String name = profile != null ? profile : environment.getOrDefault("AWS_PROFILE", DEFAULT);
    if (file != null && profile == null && profiles.size() == 1) {
      name = profiles.keySet().iterator().next();
    }
    if (!profiles.isEmpty() && !profiles.containsKey(name)) {
      throw new IOException(
          "%s has no profile '%s'; choose among %s with --profile"
              .formatted(path, name, Words.listed(profiles.keySet())));
    }
    return of(profiles.getOrDefault(name, Map.of()), "profile '" + name + "' of " + path);
  }

  private static Map<String, Map<String, String>> profiles(Path file) throws IOException {
    Map<String, Map<String, String>> profiles = new TreeMap<>();
    String name = DEFAULT;
    for (String line : TextFile.read(file).lines().map(Words::stripped).toList()) {
      Matcher section = SECTION.matcher(line);
      Matcher setting = SETTING.matcher(line);
      if (section.matches()) {
        name = section.group(1);
      } else if (setting.matches()) {
        String key = "aws_" + setting.group(1).toLowerCase(Locale.ROOT);
        Matcher value = VALUE.matcher(setting.group(2));
        if (!value.matches()) {
          throw new IOException("%s in %s has a space or an unmatched quote".formatted(key, file));
        }
        Map<String, String> values = profiles.computeIfAbsent(name, any -> new HashMap<>());
        if (values.put(key, Words.stripped(value.group(2))) != null) {
          throw new IOException("profile '%s' of %s has %s twice".formatted(name, file, key));
        }
      }
    }
    return profiles;
  }

  private static S3Credentials of(Map<String, String> values, String source) throws IOException {
    String id = values.getOrDefault(ID, "");
    String secret = values.getOrDefault(SECRET, "");
    if (id.isEmpty() || secret.isEmpty()) {
      throw new IOException(source + " has no " + (id.isEmpty() ? ID : SECRET));
    }
    // A token that is left over beside a lasting key does no harm.
    if (!values.getOrDefault(TOKEN, "").isEmpty() && id.startsWith("ASIA")) {
      throw new IOException(
          source + " has temporary credentials, which would expire; give a lasting access key");
    }
    return new S3Credentials(id, secret, source);
  }

  @Override
  public String toString() {
    return accessKeyId;
  }
}
