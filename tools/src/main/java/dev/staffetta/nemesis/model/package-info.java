/**
 * A seeded, shrinking model test that tries the features against each other, for three tenants on
 * the packaged server. The model knows only who may see what, and where mail must be. Start with
 * {@link dev.staffetta.nemesis.model.Action} and {@link dev.staffetta.nemesis.model.Invariant}.
 */
package dev.staffetta.nemesis.model;
