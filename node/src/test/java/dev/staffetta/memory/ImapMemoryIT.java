package dev.staffetta.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import dev.staffetta.client.ImapClient;
import dev.staffetta.imap.acl.AclRequest;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.ImapCommandParser;
import dev.staffetta.imap.grammar.ImapParseResult;
import dev.staffetta.imap.grammar.MailboxNameEncoding;
import dev.staffetta.imap.metadata.MetadataRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No IMAP command within the limits ends a node, or keeps it from serving others. */
@ExtendWith(SmallHeapNode.Shared.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ImapMemoryIT {
  private static List<LineExchange> exchanges;

  @BeforeAll
  static void fill(SmallHeapNode node) throws Exception {
    String user = node.newAccount();
    String domain = user.substring(user.indexOf('@') + 1);
    String colleague = "colleague@" + domain;
    node.admin().ok("PUT /v1/accounts/" + colleague, "{'invite':true}");
    node.admin().ok("PUT /v1/domains/" + domain + "/administrators/" + user);
    try (ImapClient imap = node.imap(user)) {
      LargestMail.fill(imap);
    }
    exchanges = ImapExchanges.of(node.server().ports().imap(), user, colleague);
  }

  static List<LineExchange> exchanges() {
    return exchanges;
  }

  @Test
  void everyCommandHasAnExchange() {
    Set<Class<?>> covered =
        exchanges.stream()
            .map(exchange -> ByteString.fromString(Iterables.getLast(exchange.commands())))
            .map(command -> ImapCommandParser.parse(command, MailboxNameEncoding.MODIFIED_UTF7))
            .filter(ImapParseResult.Valid.class::isInstance)
            .flatMap(parsed -> kindsOf(((ImapParseResult.Valid) parsed).command()))
            .collect(Collectors.toSet());

    assertThat(covered)
        .containsAll(
            Stream.of(ImapCommand.class, AclRequest.class, MetadataRequest.class)
                .flatMap(ImapMemoryIT::recordsOf)
                .toList());
  }

  @Order(1)
  @ParameterizedTest
  @MethodSource("exchanges")
  void succeedsAlone(LineExchange exchange, SmallHeapNode node) throws Exception {
    new LineFlood(node).assertSucceedsAlone(exchange);
  }

  @Test
  void allCommandsRunAtOnceOnTheSessionsOfOneAccount(SmallHeapNode node) throws Exception {
    new LineFlood(node).assertSurvives(exchanges);
  }

  @Tag("release")
  @ParameterizedTest
  @MethodSource("exchanges")
  void runsOnAllSessionsOfOneAccount(LineExchange exchange, SmallHeapNode node) throws Exception {
    new LineFlood(node).assertSurvives(List.of(exchange));
  }

  private static Stream<Class<?>> kindsOf(ImapCommand command) {
    if (command instanceof ImapCommand.Acl acl) {
      return Stream.of(command.getClass(), acl.request().getClass());
    }
    return command instanceof ImapCommand.Metadata metadata
        ? Stream.of(command.getClass(), metadata.request().getClass())
        : Stream.of(command.getClass());
  }

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(ImapMemoryIT::recordsOf)
        : Stream.of(type);
  }
}
