package dev.staffetta.jmap.server;

import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.ports.EmailIndex.ReadAhead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Lets consecutive calls of a request share one query to the email index: an {@code Email/query} or
 * {@code Email/get}, and the {@code Email/get} and {@code Thread/get} calls that follow it. Any
 * other call ends the series, so a call after a write reads the index again.
 */
final class SharedReads {
  private static final String EMAIL_GET = "Email/get";
  private static final String THREAD_GET = "Thread/get";

  private SharedReads() {}

  /** The ports for each call, in order. */
  static List<JmapPorts> portsByCall(List<JmapInvocation> calls, JmapPorts ports) {
    List<JmapPorts> byCall = new ArrayList<>();
    while (byCall.size() < calls.size()) {
      List<JmapInvocation> gets = getsAfter(byCall.size(), calls);
      JmapPorts shared = gets.isEmpty() ? ports : ports.withCachedReads(readAhead(gets));
      byCall.addAll(Collections.nCopies(1 + gets.size(), shared));
    }
    return byCall;
  }

  private static List<JmapInvocation> getsAfter(int first, List<JmapInvocation> calls) {
    String name = calls.get(first).name();
    return name.equals("Email/query") || name.equals(EMAIL_GET)
        ? calls.stream()
            .skip(first + 1L)
            .takeWhile(call -> call.name().equals(EMAIL_GET) || call.name().equals(THREAD_GET))
            .toList()
        : List.of();
  }

  /** Only a call that takes its ids from a result can ask for what a query has found. */
  private static ReadAhead readAhead(List<JmapInvocation> gets) {
    List<String> referring =
        gets.stream()
            .filter(call -> call.arguments().has("#ids"))
            .map(JmapInvocation::name)
            .toList();
    if (referring.isEmpty()) {
      return ReadAhead.NOTHING;
    }
    return referring.contains(THREAD_GET) ? ReadAhead.THREADS : ReadAhead.EMAILS;
  }
}
