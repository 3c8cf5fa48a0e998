package dev.staffetta.jmap.senderlists;

import dev.staffetta.jmap.JmapMethod;
import java.util.List;

/** All methods for the allow and block lists. */
public final class SenderListsMethods {
  public static final List<JmapMethod> ALL = List.of(new SenderListsGet(), new SenderListsSet());

  private SenderListsMethods() {}
}
