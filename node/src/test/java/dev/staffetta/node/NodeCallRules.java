package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.ActorSelection;

/**
 * Features call other nodes through {@code NodeService}. {@link LayersTest} runs this rule, so that
 * the classes are analysed once.
 */
final class NodeCallRules {
  private static final Set<String> MAY_SELECT_ACTORS =
      Set.of(
          "NodeService",
          // These address Pekko's own actors, or the entities below them.
          "ClusterTicker",
          "LostRegionRegistrar",
          "MovedEntityStopper",
          "NodeMembership",
          "ShardFailoverAccelerator",
          // These reach nodes that are not members, also while this node is none.
          "JoinRequestSender",
          "NodeCalls");

  private NodeCallRules() {}

  @ArchTest
  static void onlyTheCoreSelectsActors(JavaClasses classes) {
    Set<String> selecting = new TreeSet<>();
    for (JavaClass ours : classes) {
      if (ours.getAccessesFromSelf().stream().anyMatch(NodeCallRules::selectsActors)) {
        selecting.add(InternalUses.topLevelName(ours));
      }
    }

    assertThat(selecting)
        .as("classes that use actor selections; see 'Call another node' in extending.md")
        .containsExactlyInAnyOrderElementsOf(MAY_SELECT_ACTORS);
  }

  private static boolean selectsActors(JavaAccess<?> access) {
    return access.getName().equals("actorSelection")
        || access.getTargetOwner().isEquivalentTo(ActorSelection.class);
  }
}
