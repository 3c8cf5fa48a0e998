package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.staffetta.node.TestNode;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.Test;

final class RouteGuardTest {
  @Test
  void aStackOverflowFailsItsOwnRequestOnly() throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "guard",
            ConfigFactory.parseString("pekko { loglevel = OFF, jvm-exit-on-fatal-error = off }"));
    try {
      Route recursing =
          Directives.parameter(
              "depth", depth -> Directives.complete("" + count(Long.parseLong(depth))));
      var handler = new RootRoute(null, recursing).route().handler(system);
      assertThat(
              TestNode.await(handler.apply(HttpRequest.GET("/?depth=" + Long.MAX_VALUE)))
                  .status()
                  .intValue())
          .isEqualTo(500);
      assertThat(TestNode.await(handler.apply(HttpRequest.GET("/?depth=3"))).status().intValue())
          .isEqualTo(200);
    } finally {
      system.terminate();
    }
  }

  private static long count(long levels) {
    return levels == 0 ? 0 : 1 + count(levels - 1);
  }
}
