/** The admin routes of domains: settings, DKIM keys, OpenID Connect, aliases and lists. */
package dev.staffetta.admin.domain;
