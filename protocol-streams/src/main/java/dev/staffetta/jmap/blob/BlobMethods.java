package dev.staffetta.jmap.blob;

import dev.staffetta.jmap.JmapMethod;
import java.util.List;

/** All methods for blobs. */
public final class BlobMethods {
  public static final List<JmapMethod> ALL =
      List.of(new BlobCopy(), new BlobUpload(), new BlobGet(), new BlobLookup());

  private BlobMethods() {}
}
