/**
 * The spam filter, trained by each user. {@link dev.staffetta.spam.SpamFeatureExtractor} extracts
 * the features of a message; {@link dev.staffetta.spam.SpamModel} counts in how many spam and ham
 * messages each feature occurred, and classifies by those counts.
 *
 * <p>Pure: no clock and no store. Other packages decide where models are stored and what happens to
 * spam.
 */
package dev.staffetta.spam;
