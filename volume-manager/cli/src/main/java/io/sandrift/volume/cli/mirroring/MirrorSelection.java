package io.sandrift.volume.cli.mirroring;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The argument {@code MIRROR} or the option {@code --all} of the commands that change roles. Also
 * applies the change: with {@code --all} to a few mirrors at once, and a failure of one doesn't
 * stop the others, because a site should switch as many as it can.
 */
final class MirrorSelection {

  private static final int MAX_PARALLEL = 4;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "MIRROR",
      description = "Name of the mirror.")
  private @Nullable String name;

  @Option(names = "--all", description = "Every mirror that doesn't have this role here yet.")
  private boolean isAll;

  /** A mirror whose change has failed. */
  record Failure(String mirror, String detail) {}

  /** The result of {@code --all}, with each mirror as it was received. */
  record Report(List<JsonNode> mirrors, List<Failure> failures) {}

  /**
   * Returns the chosen mirrors. The server first asks the other site about one that is named.
   *
   * @param needsChange selects the mirrors of {@code --all}
   */
  List<MirrorView> mirrors(MirrorMixin shared, MirrorApi api, Predicate<MirrorView> needsChange) {
    if (isAll == (name != null)) {
      throw shared.misuse("name one mirror, or say --all");
    }
    return name != null
        ? List.of(api.refresh(name).value())
        : api.list().value().mirrors().stream().filter(needsChange).toList();
  }

  boolean isAll() {
    return isAll;
  }

  /** Calls a function for a few mirrors at once, and returns the results in the same order. */
  static <T> List<T> inParallel(List<String> names, Function<String, T> function) {
    if (names.size() == 1) {
      return List.of(function.apply(names.get(0)));
    }
    try (Worker worker = new Worker("mirror", MAX_PARALLEL)) {
      List<CompletableFuture<T>> results =
          names.stream()
              .map(each -> CompletableFuture.supplyAsync(() -> function.apply(each), worker))
              .toList();
      return results.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof CommandFailure failure ? failure : e;
    }
  }

  /**
   * Changes the mirrors, and prints each result.
   *
   * @param outcome the sentence about a changed mirror
   * @param nextStep the advice after it, which is printed once for mirrors that share it
   * @throws CommandFailure if a change has failed
   */
  void change(
      MirrorMixin shared,
      List<String> names,
      Function<String, Answer<MirrorView>> change,
      Function<MirrorView, String> outcome,
      BiFunction<MirrorView, String, String> nextStep) {
    if (name != null) {
      Answer<MirrorView> changed = change.apply(name);
      shared.printResult(
          changed, outcome.apply(changed.value()), nextStep.apply(changed.value(), name));
      return;
    }
    Map<String, Failure> failures = new ConcurrentSkipListMap<>();
    List<Answer<MirrorView>> changed =
        inParallel(names, each -> attempt(shared, each, change, outcome, failures)).stream()
            .flatMap(Optional::stream)
            .toList();
    Report report =
        new Report(changed.stream().map(Answer::json).toList(), List.copyOf(failures.values()));
    shared.printResult(
        Json.MAPPER.<JsonNode>valueToTree(report),
        names.isEmpty()
            ? new String[] {"No mirror needs this; 'sandrift mirror status' shows the roles."}
            : changed.stream()
                .map(each -> nextStep.apply(each.value(), "--all"))
                .distinct()
                .toArray(String[]::new));
    if (!failures.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "%d of %s failed: %s; the same command repeats only those"
              .formatted(
                  failures.size(),
                  Words.counted(names.size(), "mirror"),
                  Words.listed(failures.keySet())));
    }
  }

  private static Optional<Answer<MirrorView>> attempt(
      MirrorMixin shared,
      String mirror,
      Function<String, Answer<MirrorView>> change,
      Function<MirrorView, String> outcome,
      Map<String, Failure> failures) {
    try {
      Answer<MirrorView> changed = change.apply(mirror);
      if (shared.isTable()) {
        shared.println(outcome.apply(changed.value()));
      }
      return Optional.of(changed);
    } catch (CommandFailure e) {
      failures.put(mirror, new Failure(mirror, String.valueOf(e.getMessage())));
      shared.note(mirror + ": " + e.getMessage());
      return Optional.empty();
    }
  }
}
