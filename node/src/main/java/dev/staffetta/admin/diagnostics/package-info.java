/**
 * {@code staffetta support-bundle}: {@link dev.staffetta.admin.diagnostics.NodeDiagnostics} writes
 * each node's files, and {@link dev.staffetta.admin.diagnostics.SupportBundle} collects them.
 */
package dev.staffetta.admin.diagnostics;
