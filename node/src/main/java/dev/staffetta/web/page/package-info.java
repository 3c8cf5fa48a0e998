/**
 * The web interfaces that a node serves: webmail for users and the admin console for operators.
 *
 * <p>Each consists of files in the resource folder {@code page}: modules that browsers load
 * directly, with no build step. {@link dev.staffetta.web.page.StaticAssets} serves them, and {@link
 * dev.staffetta.web.page.ContentSecurityPolicy} defines what each may do. They have no backend of
 * their own: webmail uses JMAP, and the console uses the admin API.
 */
package dev.staffetta.web.page;
