/**
 * The HTTP services of the listeners {@code web} (HTTPS) and {@code http}.
 *
 * <p>{@link dev.staffetta.web.WebService} speaks HTTP on a connection and serves {@link
 * dev.staffetta.web.WebPath}s. To add one, write a subclass whose route begins with its own path,
 * and list it in {@link dev.staffetta.web.WebPaths}. {@link dev.staffetta.web.WebContext} holds
 * what a route needs from the node; {@link dev.staffetta.web.WebPath#loggedIn} gives the
 * authenticated user.
 */
package dev.staffetta.web;
