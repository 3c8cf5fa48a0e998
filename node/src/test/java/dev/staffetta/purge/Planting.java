package dev.staffetta.purge;

/**
 * One kind of stored data, and how a marker gets into it.
 *
 * @param isBackedUp whether a backup holds the marker until it is purged
 */
record Planting(String name, boolean isBackedUp, Planter planter) {
  interface Planter {
    /**
     * Stores data, and returns the ASCII text by which it is found.
     *
     * @param marker a unique lower-case word; a secret that the server makes is its own marker
     */
    String plant(PlantingSite site, String marker) throws Exception;
  }

  static Planting of(String name, Planter planter) {
    return new Planting(name, true, planter);
  }

  static Planting notBackedUp(String name, Planter planter) {
    return new Planting(name, false, planter);
  }
}
