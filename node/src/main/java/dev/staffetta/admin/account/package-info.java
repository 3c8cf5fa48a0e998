/**
 * The admin routes of accounts: creation and CSV import, logins, renaming, filters, sharing, usage,
 * undelete and migration.
 */
package dev.staffetta.admin.account;
