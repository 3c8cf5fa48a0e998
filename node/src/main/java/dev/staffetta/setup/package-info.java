/**
 * Sets up nodes on new machines: the settings of the first node ({@link
 * dev.staffetta.setup.SettingsFile}), and the invitations through which further nodes get what they
 * need from the cluster ({@link dev.staffetta.setup.InvitationRegistry}, {@link
 * dev.staffetta.setup.InvitationClient}). Files are written once and atomically, so an interrupted
 * setup can be run again and continues.
 */
package dev.staffetta.setup;
