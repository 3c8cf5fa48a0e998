package dev.staffetta.node;

/** The version of this Staffetta build. */
final class BuildVersion {
  private BuildVersion() {}

  /** The one in the jar's manifest. */
  static String text() {
    String version = BuildVersion.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}
