package dev.staffetta.acme;

import dev.staffetta.certificate.CommonPapers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A blocking view of the cluster's certificate store. Stored entries outlive this node. */
interface Papers {
  /** Refused for now: the cluster has no answer. */
  final class NoAnswerException extends IOException {
    private static final long serialVersionUID = 1;

    NoAnswerException(Throwable cause) {
      super("the cluster does not answer: " + cause.getMessage(), cause);
    }
  }

  Optional<String> read(String name) throws NoAnswerException, InterruptedException;

  /** What begins with this, ascending. */
  List<String> names(String beginning) throws NoAnswerException, InterruptedException;

  void keep(String name, String text) throws NoAnswerException, InterruptedException;

  void drop(String name) throws NoAnswerException, InterruptedException;

  /** Those of this node's cluster. */
  static Papers of(CommonPapers papers) {
    return new Papers() {
      @Override
      public Optional<String> read(String name) throws NoAnswerException, InterruptedException {
        return await(papers.read(name));
      }

      @Override
      public List<String> names(String beginning) throws NoAnswerException, InterruptedException {
        return await(papers.names()).stream().filter(name -> name.startsWith(beginning)).toList();
      }

      @Override
      public void keep(String name, String text) throws NoAnswerException, InterruptedException {
        await(papers.keep(name, text));
      }

      @Override
      public void drop(String name) throws NoAnswerException, InterruptedException {
        await(papers.drop(name));
      }
    };
  }

  static <T> T await(CompletionStage<T> answer) throws NoAnswerException, InterruptedException {
    try {
      return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new NoAnswerException(e);
    }
  }
}
