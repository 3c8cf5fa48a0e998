/**
 * Contract tests, one interface per port. A test class inherits them by implementing the interface
 * (see {@link dev.staffetta.ports.contract.PortsUnderTest}), so fakes and real implementations
 * cannot drift apart.
 *
 * <p>Each test creates its own accounts, so all can share one system.
 */
package dev.staffetta.ports.contract;
