package dev.staffetta.spam;

/** Fisher's method for combining probabilities that may all be due to chance. */
final class FisherCombiner {
  /** The series is rescaled when it exceeds this value, to avoid overflow. */
  private static final double RESCALE_THRESHOLD = 1e200;

  private FisherCombiner() {}

  /**
   * How unlikely it is that the probabilities are this small by chance, as a negative decimal
   * logarithm: 3 for one in a thousand.
   *
   * @param sum the sum of the probabilities' negative natural logarithms
   * @param count the number of probabilities
   */
  static double significance(double sum, int count) {
    if (count == 0) {
      return 0;
    }
    // Twice the sum is chi-squared with 2 count degrees of freedom, which exceeds it with
    // probability exp(-sum) (1 + sum + sum^2 / 2! + ... + sum^(count-1) / (count-1)!).
    double series = 1;
    double term = 1;
    double scale = 0;
    for (int i = 1; i < count; i++) {
      term *= sum / i;
      series += term;
      if (series > RESCALE_THRESHOLD) {
        series /= RESCALE_THRESHOLD;
        term /= RESCALE_THRESHOLD;
        scale += Math.log(RESCALE_THRESHOLD);
      }
    }
    return Math.max(0, (sum - scale - Math.log(series)) / Math.log(10));
  }
}
