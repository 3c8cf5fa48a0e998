/**
 * Who may use the admin API: named tokens, and accounts that administer domains. Start at {@link
 * dev.staffetta.admin.access.AccessControl}, which turns credentials into a {@link
 * dev.staffetta.admin.endpoint.Caller}. What a caller may do is in the route table.
 */
package dev.staffetta.admin.access;
