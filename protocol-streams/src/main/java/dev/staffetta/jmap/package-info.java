/**
 * JMAP (RFC 8620): requests and responses, without HTTP. Each data type has its own subpackage.
 *
 * <p>{@link dev.staffetta.jmap.JmapProcessor} processes a request: its method calls run in order,
 * each by a {@link dev.staffetta.jmap.Method} that uses the ports. To add a method, implement that
 * interface and list the class in {@link dev.staffetta.jmap.Methods}; if it is the first of its
 * capability, also add a {@link dev.staffetta.jmap.Capability} and list it in {@link
 * dev.staffetta.jmap.Capabilities}. A method reads its input from {@link
 * dev.staffetta.jmap.Arguments}, which rejects values of the wrong type, and fails with a {@link
 * dev.staffetta.jmap.MethodError}. What all data types share in {@code /get}, {@code /changes},
 * {@code /set}, {@code /query} and {@code /queryChanges} is in {@link dev.staffetta.jmap.GetCall}
 * and the similar classes.
 */
package dev.staffetta.jmap;
