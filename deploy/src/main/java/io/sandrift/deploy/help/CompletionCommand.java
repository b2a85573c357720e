package io.sandrift.deploy.help;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift completion}: prints the completion script for bash or zsh, and answers that
 * script's requests for values.
 */
@Command(
    name = "completion",
    description = "Print a script that completes commands, options and their values in a shell.",
    footer = {
      "  source <(sandrift completion bash)",
      "  sandrift completion bash > ~/.local/share/bash-completion/completions/sandrift",
      "  source <(sandrift completion zsh)"
    })
public final class CompletionCommand implements Runnable {

  /** Starts the program only where picocli's part of the script has nothing to offer. */
  private static final String VALUES =
      """

      function _complete_sandrift_values() {
        _complete_sandrift "$@"
        [[ -n "${COMPREPLY[*]}" ]] && return 0
        COMPREPLY=()
        compopt -o default 2>/dev/null
        [[ "${COMP_WORDS[COMP_CWORD]}" == */* ]] && return 0
        local shell=${ZSH_VERSION:+zsh} IFS=$'\\n'
        COMPREPLY=($("${COMP_WORDS[0]}" completion "${shell:-bash}" \\
          --values-after="${COMP_LINE:0:$COMP_POINT}" 2>/dev/null))
        [[ "${COMPREPLY[*]}" != *: ]] || compopt -o nospace 2>/dev/null
        return 0
      }
      complete -F _complete_sandrift_values -o default sandrift
      """;

  /** The shells for which completion is available. */
  enum Shell {
    bash,
    zsh
  }

  @Parameters(index = "0", paramLabel = "SHELL", description = "One of: ${COMPLETION-CANDIDATES}.")
  private @Nullable Shell shell;

  /** The script calls back with this. */
  @Option(names = "--values-after", hidden = true)
  private @Nullable String typed;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    if (typed != null) {
      // Bash replaces only what follows the last colon of a word.
      int kept = shell == Shell.bash ? typed.replaceFirst(".*[ =]", "").lastIndexOf(':') + 1 : 0;
      CompletionCandidates.after(spec.root(), typed)
          .forEach(value -> out.println(value.substring(kept)));
      out.flush();
      return;
    }
    if (shell == Shell.zsh) {
      // The script is written for bash; zsh's compatibility layer runs it.
      out.println("autoload -U +X compinit && compinit");
      out.println("autoload -U +X bashcompinit && bashcompinit");
    }
    out.print(script(spec.root().commandLine()));
    out.flush();
  }

  /** The script for bash. */
  public static String script(CommandLine root) {
    return AutoComplete.bash("sandrift", root) + VALUES;
  }
}
