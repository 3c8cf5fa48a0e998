package dev.staffetta.backup.storage;

import dev.staffetta.backup.storage.ObjectStorage.OldVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Erases what a versioned bucket keeps of deleted and replaced objects. It never bypasses Object
 * Lock: a version that is refused stays, and so does the delete marker that hides it.
 */
record S3VersionEraser(S3Client client, S3Retries retries, String bucket) {
  /** A version of an object, or a delete marker. */
  private record Version(String id, long sizeInBytes, boolean isLatest, boolean isMarker) {}

  /** Empty if the service, or the credentials, cannot list versions. */
  Optional<OldVersions> erase(String prefix, Predicate<String> isErasable) {
    return list(prefix, isErasable).map(this::erase);
  }

  private OldVersions erase(Map<String, List<Version>> histories) {
    long erased = 0;
    long retained = 0;
    boolean hasSkipped = false;
    for (Map.Entry<String, List<Version>> entry : histories.entrySet()) {
      List<Version> history = entry.getValue();
      // Some services flag no version as the latest, or several. Going by that would erase a
      // current object, or the marker that hides a deleted one.
      if (history.stream().filter(Version::isLatest).count() != 1) {
        hasSkipped = hasSkipped || history.size() > 1;
        continue;
      }
      boolean isGone = true;
      for (Version version : history) {
        if (version.isLatest() || version.isMarker()) {
          continue;
        }
        if (delete(entry.getKey(), version.id())) {
          erased += version.sizeInBytes();
        } else {
          retained += version.sizeInBytes();
          isGone = false;
        }
      }
      if (isGone) {
        history.stream()
            .filter(Version::isMarker)
            .forEach(marker -> delete(entry.getKey(), marker.id()));
      }
    }
    return new OldVersions(erased, retained, hasSkipped);
  }

  /**
   * Lists everything before any deletion: a key's versions may span pages, and a deleted version
   * cannot serve as a cursor.
   */
  private Optional<Map<String, List<Version>>> list(String prefix, Predicate<String> isErasable) {
    Map<String, List<Version>> histories = new TreeMap<>();
    ListObjectVersionsRequest.Builder request =
        ListObjectVersionsRequest.builder().bucket(bucket).prefix(prefix);
    ListObjectVersionsResponse page;
    do {
      try {
        page = retries.call(() -> client.listObjectVersions(request.build()));
      } catch (S3Exception e) {
        requireRefusal(e);
        return Optional.empty();
      }
      page.versions().stream()
          .filter(version -> version.versionId() != null && isErasable.test(version.key()))
          .forEach(
              version ->
                  history(histories, version.key())
                      .add(
                          new Version(
                              version.versionId(),
                              version.size(),
                              Boolean.TRUE.equals(version.isLatest()),
                              false)));
      page.deleteMarkers().stream()
          .filter(marker -> marker.versionId() != null && isErasable.test(marker.key()))
          .forEach(
              marker ->
                  history(histories, marker.key())
                      .add(
                          new Version(
                              marker.versionId(),
                              0,
                              Boolean.TRUE.equals(marker.isLatest()),
                              true)));
      request.keyMarker(page.nextKeyMarker()).versionIdMarker(page.nextVersionIdMarker());
    } while (Boolean.TRUE.equals(page.isTruncated()) && page.nextKeyMarker() != null);
    return Optional.of(histories);
  }

  private static List<Version> history(Map<String, List<Version>> histories, String key) {
    return histories.computeIfAbsent(key, any -> new ArrayList<>());
  }

  /** False if it is locked, or the credentials may not delete versions. */
  private boolean delete(String key, String version) {
    try {
      retries.call(() -> client.deleteObject(to -> to.bucket(bucket).key(key).versionId(version)));
      return true;
    } catch (S3Exception e) {
      requireRefusal(e);
      return e.statusCode() == 404;
    }
  }

  /** Vendors refuse with 400, 403, 405 or 501. */
  private void requireRefusal(S3Exception failure) {
    if (retries.isTemporary(failure)) {
      throw failure;
    }
  }
}
