package dev.staffetta.load.spam;

import java.util.List;

/**
 * The result of a scenario.
 *
 * @param caught the share of spam that stayed out of the INBOX
 * @param falsePositives the same for legitimate mail
 */
record Accuracy(double caught, double falsePositives) {
  /** The worse of each figure. */
  Accuracy worst(Accuracy other) {
    return new Accuracy(
        Math.min(caught, other.caught), Math.max(falsePositives, other.falsePositives));
  }

  /** The share of true values; not a number if there are no values. */
  static double share(List<Boolean> values) {
    return (double) values.stream().filter(value -> value).count() / values.size();
  }

  /** The highest share of true values in any stretch of at least this length, or in all values. */
  static double highestShare(List<Boolean> values, int minLength) {
    double highest = share(values);
    for (int from = 0; from < values.size(); from++) {
      int count = 0;
      for (int length = 1; from + length <= values.size(); length++) {
        count += values.get(from + length - 1) ? 1 : 0;
        if (length >= minLength) {
          highest = Math.max(highest, (double) count / length);
        }
      }
    }
    return highest;
  }
}
