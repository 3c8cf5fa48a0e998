/**
 * Mail client autoconfiguration: Thunderbird's autoconfig, Outlook's autodiscover and Apple's
 * profiles. All publish the same {@link dev.staffetta.web.discovery.MailClientEndpoints}. Requests
 * are unauthenticated: responses depend only on the settings and the request, and never reveal
 * whether an account exists.
 */
package dev.staffetta.web.discovery;
