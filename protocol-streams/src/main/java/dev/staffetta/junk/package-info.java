/**
 * The spam filter, trained by each user. {@link dev.staffetta.junk.SpamFeatureExtractor} extracts
 * the features of a message; {@link dev.staffetta.junk.SpamModel} counts in how many spam and ham
 * messages each feature occurred, and classifies by those counts.
 *
 * <p>Pure: no clock and no store. Other packages decide where models are stored and what happens to
 * spam.
 */
package dev.staffetta.junk;
