package dev.staffetta.admin.apply;

import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Runs the steps of a plan, phase by phase, and stops after a phase in which a step has failed. */
public final class PlanRunner {

  private PlanRunner() {}

  /** The outcome of a step that was needed. */
  private record Outcome(ApplyResult.Change change, Optional<String> error) {}

  /** Runs the steps. The returned stage never fails; errors are reported in the result. */
  public static CompletionStage<ApplyResult> run(
      List<Step> steps, boolean isDryRun, Materializer materializer) {
    SortedMap<Step, List<Step>> batches =
        new TreeMap<>(Comparator.comparing(Step::phase).thenComparingInt(Step::rank));
    steps.forEach(step -> batches.computeIfAbsent(step, first -> new ArrayList<>()).add(step));
    CompletionStage<List<Outcome>> all = CompletableFuture.completedStage(List.of());
    for (List<Step> batch : batches.values()) {
      all =
          all.thenCompose(
              before ->
                  before.stream().anyMatch(outcome -> outcome.error().isPresent())
                      ? CompletableFuture.completedStage(before)
                      : Source.from(batch)
                          .mapAsync(
                              batch.get(0).phase().parallelism(), step -> runStep(step, isDryRun))
                          .mapConcat(outcome -> outcome.stream().toList())
                          .prepend(Source.from(before))
                          .runWith(Sink.seq(), materializer));
    }
    return all.thenApply(outcomes -> result(outcomes, isDryRun));
  }

  private static CompletionStage<Optional<Outcome>> runStep(Step step, boolean isDryRun) {
    return CompletableFuture.completedStage(step)
        .thenCompose(start -> step.isNeeded().get())
        .thenCompose(
            isNeeded ->
                isNeeded && !isDryRun
                    ? step.action().get().thenApply(done -> true)
                    : CompletableFuture.completedStage(isNeeded))
        .handle(
            (isNeeded, failure) ->
                failure != null || isNeeded
                    ? Optional.of(
                        new Outcome(
                            step.change(),
                            Optional.ofNullable(failure)
                                .map(cause -> Refusal.of(cause).getMessage())))
                    : Optional.empty());
  }

  private static ApplyResult result(List<Outcome> outcomes, boolean isDryRun) {
    List<ApplyResult.Change> changes =
        outcomes.stream()
            .filter(outcome -> outcome.error().isEmpty())
            .map(Outcome::change)
            .toList();
    return new ApplyResult(
        !changes.isEmpty(),
        isDryRun,
        changes,
        outcomes.stream()
            .flatMap(
                outcome ->
                    outcome
                        .error()
                        .map(error -> new ApplyResult.Failure(outcome.change(), error))
                        .stream())
            .toList());
  }
}
