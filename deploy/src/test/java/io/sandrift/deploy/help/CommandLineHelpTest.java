package io.sandrift.deploy.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.Sandrift;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommandLineHelpTest {

  private static final CommandLine SANDRIFT = Sandrift.commandLine(Map.of());

  @Test
  void eachCommandIsBuiltAloneUnlessItDescribesTheOthers() {
    assertThat(SANDRIFT.getSubcommands().keySet())
        .filteredOn(
            name ->
                !Sandrift.commandLineFor(name, Map.of())
                    .getSubcommands()
                    .keySet()
                    .equals(Set.of(name)))
        .containsExactlyInAnyOrder("completion", "help");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          volume create db 10G          | Did you mean --size 10G?
          volume create db 10 GB        | Did you mean --size 10GB?
          volume resize db 20G          | Did you mean --size 20G?
          volume create db size=10G     | Did you mean --size=10G?
          volume resize db --szie 1G    | Did you mean --size?
          disk set a:d1 hdd             | Did you mean --disk-class hdd?
          volume show db log            | 'log' is one word too many
          snapshot list db My_Log       | 'My_Log' is one word too many
          mirror test shop --suffix -old | write --suffix=-old
          mirror test shop --suffix=-old --point --admin=x | Expected parameter
          volumes                       | Did you mean 'sandrift volume'?
          snap                          | Did you mean 'sandrift snapshot'?
          list volumes                  | Did you mean 'sandrift volume list'?
          init                          | Did you mean 'sandrift cluster init'?
          volume grow db                | Did you mean 'sandrift volume resize'?
          volume craete db              | Did you mean 'sandrift volume create'?
          version                       | Did you mean --version?
          create volume x               | Did you mean 'sandrift volume create'?
          volume mount db               | Did you mean 'sandrift host attach'?
          volume create db --copies 3   | Did you mean --replicas?
          volume create db --size 100   | add a unit, as in 100GiB
          trash                         | say what to do: list, empty
          trash restore db              | Did you mean 'sandrift volume restore'?
          snapshot create db            | write VOLUME:NAME
          volume replicas db two        | 'two' is not a whole number
          volume list iscsi://u%secret@h | 'iscsi://***@h'
          """)
  void aWrongLineIsAnsweredWithWhatWasMeant(String line, String answer) {
    StringWriter err = new StringWriter();

    int exitCode = SANDRIFT.setErr(new PrintWriter(err)).execute(line.split(" "));

    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString()).contains(answer).doesNotContain("index", "positional", "secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mirror create shop db, log --to west",
        "mirror create shop db My_Log --to west",
        "mirror create shop db My_Log",
        "mirror set shop --add db,My_Log",
        "backup create db My_Log",
        "snapshot create db:a My_Log:a",
        "snapshot changes db:a My_Log:a",
        "snapshot list My_Log"
      })
  void aMistypedNameIsExplainedWhereverItStands(String line) {
    StringWriter err = new StringWriter();

    int exitCode = SANDRIFT.setErr(new PrintWriter(err)).execute(line.split(" "));

    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString())
        .containsPattern("Invalid value for .*'(db,|My_Log)")
        .doesNotContain("too many", "Did you mean");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-old", "-h", "-V2", "--point"})
  void anAttachedValueMayLookLikeAnOption(String value) {
    var parsed =
        SANDRIFT.parseArgs(
            "mirror", "test", "shop", "--suffix=" + value, "--point", "p", "-o", "json");

    assertThat(parsed.subcommand().subcommand().matchedOptionValue("--suffix", ""))
        .isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "'balance set ', off advise roles full",
    "balance set -o json --allow-aside r, roles",
    "'balance set full ', ''",
    "policy set gold l, least-loaded",
    "volume set db --cache-mode=w, write-through write-back"
  })
  void choicesAreCompleted(String line, String offered) {
    assertThat(
            String.join(
                " ", CompletionCandidates.after(SANDRIFT.getCommandSpec(), "sandrift " + line)))
        .isEqualTo(offered);
  }
}
