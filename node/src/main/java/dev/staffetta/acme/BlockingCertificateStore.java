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
  /** Thrown when the cluster does not respond; the operation can be retried later. */
  final class ClusterUnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    ClusterUnavailableException(Throwable cause) {
      super("the cluster does not answer: " + cause.getMessage(), cause);
    }
  }

  Optional<String> read(String name) throws ClusterUnavailableException, InterruptedException;

  /** The entry names with a prefix, in ascending order. */
  List<String> names(String prefix) throws ClusterUnavailableException, InterruptedException;

  void write(String name, String text) throws ClusterUnavailableException, InterruptedException;

  void delete(String name) throws ClusterUnavailableException, InterruptedException;

  /** A blocking view of the given store. */
  static BlockingCertificateStore of(CertificateStore store) {
    return new BlockingCertificateStore() {
      @Override
      public Optional<String> read(String name)
          throws ClusterUnavailableException, InterruptedException {
        return await(store.read(name));
      }

      @Override
      public List<String> names(String prefix)
          throws ClusterUnavailableException, InterruptedException {
        return await(store.names()).stream().filter(name -> name.startsWith(prefix)).toList();
      }

      @Override
      public void write(String name, String text)
          throws ClusterUnavailableException, InterruptedException {
        await(store.put(name, text));
      }

      @Override
      public void delete(String name) throws ClusterUnavailableException, InterruptedException {
        await(store.remove(name));
      }
    };
  }

  static <T> T await(CompletionStage<T> stage)
      throws ClusterUnavailableException, InterruptedException {
    try {
      return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new ClusterUnavailableException(e);
    }
  }
}
