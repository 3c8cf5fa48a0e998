package dev.staffetta.acme;

import dev.staffetta.certificate.CertificateStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A blocking view of the cluster's certificate store. Stored entries outlive this node. */
interface BlockingCertificateStore {
  /** Refused for now: the cluster has no answer. */
  final class ClusterUnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    ClusterUnavailableException(Throwable cause) {
      super("the cluster does not answer: " + cause.getMessage(), cause);
    }
  }

  Optional<String> read(String name) throws ClusterUnavailableException, InterruptedException;

  /** What begins with this, ascending. */
  List<String> names(String beginning) throws ClusterUnavailableException, InterruptedException;

  void write(String name, String text) throws ClusterUnavailableException, InterruptedException;

  void delete(String name) throws ClusterUnavailableException, InterruptedException;

  /** Those of this node's cluster. */
  static BlockingCertificateStore of(CertificateStore papers) {
    return new BlockingCertificateStore() {
      @Override
      public Optional<String> read(String name)
          throws ClusterUnavailableException, InterruptedException {
        return await(papers.read(name));
      }

      @Override
      public List<String> names(String beginning)
          throws ClusterUnavailableException, InterruptedException {
        return await(papers.names()).stream().filter(name -> name.startsWith(beginning)).toList();
      }

      @Override
      public void write(String name, String text)
          throws ClusterUnavailableException, InterruptedException {
        await(papers.put(name, text));
      }

      @Override
      public void delete(String name) throws ClusterUnavailableException, InterruptedException {
        await(papers.remove(name));
      }
    };
  }

  static <T> T await(CompletionStage<T> answer)
      throws ClusterUnavailableException, InterruptedException {
    try {
      return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new ClusterUnavailableException(e);
    }
  }
}
