/**
 * The HTTP services of the listeners {@code web} (HTTPS) and {@code http}.
 *
 * <p>{@link dev.staffetta.web.WebService} speaks HTTP on a connection and serves {@link
 * dev.staffetta.web.WebRoute}s. To add one, write a subclass whose route begins with its own path,
 * and list it in {@link dev.staffetta.web.WebRoutes}. {@link dev.staffetta.web.WebContext} holds
 * what a route needs from the node; {@link dev.staffetta.web.WebRoute#authenticated} gives the
 * authenticated user.
 */
package dev.staffetta.web;
