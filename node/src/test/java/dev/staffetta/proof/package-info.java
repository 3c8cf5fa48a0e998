/**
 * End-to-end tests of a real node over sockets: store, actors and listeners. Tests of a single
 * layer are in that layer's package.
 */
package dev.staffetta.proof;
