/**
 * In-memory fakes of {@link dev.staffetta.ports}. They behave like the real ports except for
 * durability; {@link dev.staffetta.ports.memory.PortFaultInjector} makes single calls refuse, fail,
 * wait or hang.
 *
 * <p>Start at {@link dev.staffetta.ports.memory.MemoryMailSystem}, which holds all state.
 */
package dev.staffetta.ports.memory;
