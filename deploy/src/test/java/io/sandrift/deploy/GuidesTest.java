package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Sources;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** What the guides tell people to type is accepted, and what they point at is there. */
class GuidesTest {

  private static final Path ROOT = Path.of("..");

  /** Built once, since that takes longer than parsing; each parse begins afresh. */
  private static final CommandLine SANDRIFT = Sandrift.commandLine(Map.of());

  /** What stands for a disk's address in the examples. */
  private static final String URL = "iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0";

  /** A prompt, then perhaps variables for this command alone, then the program. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "^\\s*(?:(?:[a-z]|east|west)?[$#] )?(?:sudo |until )?(?:-u \\S+ )?((?:[A-Z_]+=\\S* )*)"
              + "(?:deploy/)?(?:bin/)?sandrift (\\S.*)$");

  private static final Pattern INLINE = Pattern.compile("`([^`\\n]+)`");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
  private static final Pattern SCRIPT_VARIABLE = Pattern.compile("\\$[a-z]+");
  private static final Pattern LINK = Pattern.compile("\\[[^\\]]*\\]\\(([^)\\s]+)\\)");
  private static final Pattern CLASS = Pattern.compile("`(?:[a-z]+\\.)*((?:[A-Z][a-z0-9]+)+)`");
  private static final Pattern VARIABLE = Pattern.compile("SANDRIFT_[A-Z0-9_]*[A-Z0-9]");

  /** A line that begins as some setting does, so that a mistyped key is found too. */
  private static final Pattern SETTING =
      Pattern.compile(
          ServerSettings.all().stream()
              .map(setting -> setting.key().replaceFirst("\\..*", "\\\\."))
              .distinct()
              .collect(Collectors.joining("|", "(", ")[a-z.-]*: (?![A-Z]+$).+")));

  /** Options of Helm and of Proxmox VE. */
  private static final Set<String> OTHER_OPTIONS = Set.of("--set", "--sandrift-adopt", "--delete");

  /** Variables that aren't settings: the launchers', the commands' and the tests'. */
  private static final Set<String> OTHER_VARIABLES =
      Set.of(
          "SANDRIFT_JAVA_OPTS",
          "SANDRIFT_LIB",
          "SANDRIFT_FAULT_FILE",
          "SANDRIFT_SKIP_BUILD",
          "SANDRIFT_REQUIRE_TOOLS",
          "SANDRIFT_PREVIOUS",
          "SANDRIFT_ADMIN",
          "SANDRIFT_ADMIN_CA",
          "SANDRIFT_TOKEN",
          "SANDRIFT_TOKEN_FILE",
          "SANDRIFT_CHAP_SECRET",
          "SANDRIFT_TARGET_CHAP_SECRET");

  @TestFactory
  Stream<DynamicTest> everyCommandLineIsAccepted() throws IOException {
    return pages()
        // That one is the programs' own help, whose examples are wrapped.
        .filter(page -> !page.endsWith("commands.md"))
        .map(
            page ->
                DynamicTest.dynamicTest(
                    page.toString(),
                    () -> {
                      List<String> refused = new ArrayList<>();
                      for (String line : codeLines(page)) {
                        Matcher command = COMMAND.matcher(line);
                        if (command.matches() && !line.contains("…") && !line.contains(" [")) {
                          refusal(command.group(2)).ifPresent(refused::add);
                        }
                      }
                      assertThat(refused).isEmpty();
                    }));
  }

  @Test
  void everyExampleInTheHelpIsAccepted() {
    List<String> examples =
        footers(SANDRIFT)
            .flatMap(line -> Stream.of(line.split("[|;&(] ?(?=sandrift )|\\)$")))
            .map(COMMAND::matcher)
            .filter(Matcher::matches)
            .map(command -> command.group(2))
            .toList();

    assertThat(examples).hasSizeGreaterThan(200);
    assertThat(examples.stream().flatMap(example -> refusal(example).stream())).isEmpty();
  }

  /** Every user of a machine can read a command's arguments. */
  @Test
  void noExampleInTheHelpHasATokenAsAnArgument() {
    assertThat(footers(SANDRIFT))
        .filteredOn(line -> line.matches(".*sandrift .* ([A-Z]+_)?TOKEN( .*)?"))
        .isEmpty();
  }

  /** Without their paths, /lab/storage-admins would get the role of /it/storage-admins. */
  @Test
  void theStepsForKeycloakNameGroupsByTheirPaths() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/tasks/single-sign-on.md"));
    Pattern rule = Pattern.compile("--role [a-z]+=(\\S+)");

    assertThat(
            Stream.concat(page.lines(), footers(SANDRIFT))
                .flatMap(line -> rule.matcher(line).results())
                .map(found -> found.group(1)))
        .isNotEmpty()
        .allMatch(group -> group.startsWith("/"), "is a path");
    assertThat(page).contains("Leave *Full group path* on");
  }

  private static Stream<String> footers(CommandLine command) {
    return Stream.concat(
        String.join("\n", command.getCommandSpec().usageMessage().footer())
            .replace("\\\n", " ")
            .lines(),
        command.getSubcommands().values().stream().distinct().flatMap(GuidesTest::footers));
  }

  @TestFactory
  Stream<DynamicTest> everyCommandAndOptionThatTheProseNamesExists() throws IOException {
    return pages()
        // These two name the options of the benchmarks' scripts.
        .filter(page -> !page.endsWith("performance.md") && !page.endsWith("bench/README.md"))
        // It names what was removed.
        .filter(page -> !page.endsWith("CHANGELOG.md"))
        .map(
            page ->
                DynamicTest.dynamicTest(
                    page.toString(),
                    () -> {
                      List<String> unknown = new ArrayList<>();
                      Matcher inline = INLINE.matcher(Files.readString(page));
                      while (inline.find()) {
                        if (!exists(inline.group(1))) {
                          unknown.add(inline.group());
                        }
                      }
                      assertThat(unknown).isEmpty();
                    }));
  }

  @TestFactory
  Stream<DynamicTest> everyVariableIsOneThatSomethingReads() throws IOException {
    Set<String> settings =
        ServerSettings.all().stream().map(Setting::variable).collect(Collectors.toSet());
    return pages()
        .map(
            page ->
                DynamicTest.dynamicTest(
                    page.toString(),
                    () ->
                        assertThat(
                                VARIABLE
                                    .matcher(Files.readString(page))
                                    .results()
                                    .map(found -> found.group())
                                    .filter(name -> !settings.contains(name))
                                    .filter(name -> !OTHER_VARIABLES.contains(name)))
                            .isEmpty()));
  }

  /** Each by itself, so a complaint that another one is missing doesn't count. */
  @TestFactory
  Stream<DynamicTest> everySettingIsAcceptedAsItIsWritten(@TempDir Path directory)
      throws IOException {
    return pages()
        .map(
            page ->
                DynamicTest.dynamicTest(
                    page.toString(),
                    () -> {
                      for (String line : settingsOf(page)) {
                        Path file = Files.writeString(directory.resolve("settings.yaml"), line);
                        assertThat(problemsOf(new SettingsReader().file(file)))
                            .as(line)
                            .noneMatch(problem -> problem.contains("settings file"));
                      }
                    }));
  }

  private static List<String> settingsOf(Path page) throws IOException {
    return Stream.concat(
            codeLines(page).stream().map(String::strip),
            INLINE.matcher(Files.readString(page)).results().map(found -> found.group(1)))
        .filter(line -> SETTING.matcher(line).matches())
        .toList();
  }

  private static List<String> problemsOf(SettingsReader reader) {
    try {
      reader.conclude();
      return List.of();
    } catch (SettingsException e) {
      return e.problems();
    }
  }

  @TestFactory
  Stream<DynamicTest> everyLinkLeadsSomewhere() throws IOException {
    return pages()
        .map(
            page ->
                DynamicTest.dynamicTest(
                    page.toString(),
                    () -> {
                      List<String> broken = new ArrayList<>();
                      Matcher link = LINK.matcher(Files.readString(page));
                      while (link.find()) {
                        if (!link.group(1).matches("(https?|iscsi):.*")
                            && !leadsSomewhere(page, link.group(1))) {
                          broken.add(link.group());
                        }
                      }
                      assertThat(broken).isEmpty();
                    }));
  }

  @Test
  void everyClassThatADecisionNamesExists() throws IOException {
    Set<String> classes = new HashSet<>();
    Stream.concat(Sources.main().stream(), Sources.tests().stream())
        .forEach(file -> classes.add(file.getFileName().toString().replace(".java", "")));
    for (Path page : pages().filter(page -> page.getParent().endsWith("decisions")).toList()) {
      assertThat(CLASS.matcher(Files.readString(page)).results().map(found -> found.group(1)))
          .as(page.toString())
          .allMatch(classes::contains, "is a class of this project");
    }
  }

  @Test
  void theBenchmarksPageListsEveryScript() throws IOException {
    Path bench = ROOT.resolve("deploy/bench");
    String page = Files.readString(bench.resolve("README.md"));
    try (Stream<Path> files = Files.walk(bench, 2)) {
      assertThat(files.filter(Files::isRegularFile).map(file -> bench.relativize(file).toString()))
          .filteredOn(name -> !name.contains("."))
          .isNotEmpty()
          .allMatch(name -> page.contains("`" + name + "`"), "is listed");
    }
  }

  /** The pages that people read; the tests run in the deploy module. */
  private static Stream<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    try (Stream<Path> manual = Files.walk(ROOT.resolve("docs"));
        Stream<Path> top = Files.list(ROOT)) {
      Stream.concat(manual, top)
          .filter(file -> file.toString().endsWith(".md"))
          .forEach(pages::add);
    }
    pages.add(ROOT.resolve("deploy/compose/README.md"));
    pages.add(ROOT.resolve("deploy/bench/README.md"));
    return pages.stream().sorted();
  }

  /** Lines in blocks of code, those that end in a backslash joined with what follows. */
  private static List<String> codeLines(Path page) throws IOException {
    List<String> lines = new ArrayList<>();
    boolean fenced = false;
    StringBuilder unfinished = new StringBuilder();
    for (String line : Files.readAllLines(page)) {
      if (line.strip().startsWith("```")) {
        fenced = !fenced;
      } else if (fenced || line.startsWith("    ")) {
        if (line.endsWith("\\")) {
          unfinished.append(line, 0, line.length() - 1);
        } else {
          lines.add(unfinished + line);
          unfinished.setLength(0);
        }
      }
    }
    return lines;
  }

  private static Optional<String> refusal(String command) {
    List<String> arguments = new ArrayList<>();
    Matcher words = WORD.matcher(SCRIPT_VARIABLE.matcher(command).replaceAll("value"));
    while (words.find()) {
      String word = words.group();
      if (word.startsWith("#") || word.matches("[|;&]|&&|\\|\\||[0-9]?>.*|<.*")) {
        break;
      }
      String bare =
          words.group(1) != null
              ? words.group(1)
              : words.group(2) != null ? words.group(2) : words.group(3);
      boolean isUrl = bare.contains("$URL") || bare.equals("URL");
      arguments.add(isUrl ? URL : bare.equals("ID") ? "1" : bare);
    }
    try {
      SANDRIFT.parseArgs(arguments.toArray(new String[0]));
      return Optional.empty();
    } catch (ParameterException e) {
      return Optional.of("sandrift " + command + ": " + e.getMessage());
    }
  }

  /**
   * Whether the program has the command and the options in a piece of code. Options without a
   * command may be those of any command. Code that begins otherwise isn't the program's.
   */
  private static boolean exists(String code) {
    List<String> words = List.of(code.replaceFirst("^sandrift ", "").split(" +", -1));
    String first = words.get(0);
    if (!code.startsWith("sandrift ")
        && !SANDRIFT.getSubcommands().containsKey(first)
        && (!first.startsWith("--") || OTHER_OPTIONS.contains(first))) {
      return true;
    }
    CommandLine at = SANDRIFT;
    for (String word : words) {
      if (!word.matches("[a-z][a-z-]*") || at.getSubcommands().isEmpty()) {
        break;
      }
      CommandLine next = at.getSubcommands().get(word);
      if (next == null) {
        if (at.getCommandSpec().positionalParameters().isEmpty()) {
          return false;
        }
        break;
      }
      at = next;
    }
    CommandLine command = at;
    return words.stream()
        .filter(word -> word.startsWith("--"))
        .allMatch(option -> hasOption(command, option.replaceFirst("=.*", "")));
  }

  private static boolean hasOption(CommandLine command, String option) {
    return command.getCommandSpec().optionsMap().containsKey(option)
        || command.getCommandSpec().negatedOptionsMap().containsKey(option)
        || command.getSubcommands().values().stream().anyMatch(below -> hasOption(below, option));
  }

  private static boolean leadsSomewhere(Path page, String link) throws IOException {
    int hash = link.indexOf('#');
    String file = hash < 0 ? link : link.substring(0, hash);
    Path target = file.isEmpty() ? page : page.resolveSibling(file);
    if (!Files.exists(target)) {
      return false;
    }
    return hash < 0 || headings(target).contains(link.substring(hash + 1));
  }

  /** The anchors of a page's headings, as they are made of them. */
  static Set<String> headings(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.matches("#{1,6} .*"))
        .map(
            line ->
                line.replaceFirst("^#+ ", "")
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .strip()
                    .replace(' ', '-'))
        .collect(Collectors.toSet());
  }
}
