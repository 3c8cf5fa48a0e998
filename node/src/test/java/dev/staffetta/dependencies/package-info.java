/** What Staffetta assumes of its libraries and platforms, and what it publishes about them. */
package dev.staffetta.dependencies;
