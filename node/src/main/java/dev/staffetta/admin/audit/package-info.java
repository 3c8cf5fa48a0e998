/**
 * The audit log of the admin API. {@link dev.staffetta.admin.audit.Auditor} records the requests
 * that the route table marks as audited, and {@link dev.staffetta.admin.audit.AuditLog} stores
 * them.
 */
package dev.staffetta.admin.audit;
