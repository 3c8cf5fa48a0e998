/**
 * The admin routes of mail in transit: the relay queue, the delivery trace, and the results of
 * inbound checks.
 */
package dev.staffetta.admin.mail;
