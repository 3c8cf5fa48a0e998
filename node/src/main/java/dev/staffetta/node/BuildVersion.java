package dev.staffetta.node;

/** The version of this Staffetta build. */
final class BuildVersion {
  private BuildVersion() {}

  /** The version in the jar's manifest, or "development" if there is none. */
  static String text() {
    String version = BuildVersion.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}
