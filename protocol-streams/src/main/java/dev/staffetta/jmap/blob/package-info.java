/** JMAP blob management: creating, reading and looking up blobs through method calls (RFC 9404). */
package dev.staffetta.jmap.blob;
