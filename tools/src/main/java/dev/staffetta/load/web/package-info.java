/** Measures the JMAP requests of webmail's first screen. */
package dev.staffetta.load.web;
