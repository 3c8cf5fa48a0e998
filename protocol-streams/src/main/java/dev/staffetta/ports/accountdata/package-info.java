/**
 * What an account stores beside its mail and credentials. Start at {@link
 * dev.staffetta.ports.accountdata.AccountDataTypes}, the table of all types.
 */
package dev.staffetta.ports.accountdata;
