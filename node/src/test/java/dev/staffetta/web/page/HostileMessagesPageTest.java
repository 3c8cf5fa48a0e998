package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Messages that try to track the user: each line of {@code letters/loads.html} is a way to load
 * remote content. A test server records any that succeeds.
 */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class HostileMessagesPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private RemoteContentServer remoteServer;

  @BeforeEach
  void listen() throws IOException {
    remoteServer = RemoteContentServer.open();
  }

  @AfterEach
  void stop() throws IOException {
    remoteServer.close();
  }

  /** The loading techniques, each with a unique URL path. */
  private List<String> ways() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/letters/loads.html")) {
      List<String> lines =
          new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().skip(1).toList();
      String host = remoteServer.host();
      return IntStream.range(0, lines.size())
          .mapToObj(
              number ->
                  lines
                      .get(number)
                      .replace("{url}", "http://" + host + "/" + number)
                      .replace("{rest}", "://" + host + "/" + number)
                      .replace("{slashes}", "//" + host + "/" + number)
                      .replace("{host}", host)
                      .replace("{number}", Integer.toString(number)))
          .toList();
    }
  }

  /** Waits for a marker request; browsers send requests roughly in order. */
  private void settle() {
    PAGES
        .browser()
        .runLong(
            "const done = arguments[0]; requestIdleCallback(() => setTimeout(done, 500), {timeout:"
                + " 3000})");
  }

  @Test
  void remoteContentIsBlockedUntilShowImagesIsClicked() throws Exception {
    String reader = PAGES.account("private");
    String html = ways().stream().collect(Collectors.joining("\n", "<html><body>Hello\n", ""));
    PAGES.deliver(
        reader, "Subject: Look\nMIME-Version: 1.0\nContent-Type: text/html; charset=utf-8", html);
    PAGES.logIn(1, reader);
    PAGES.browser().click(".row a", "Look");
    PAGES.browser().inFrame(".letter", () -> PAGES.browser().see("body", "Hello"));
    settle();
    assertThat(remoteServer.visits()).isZero();
    PAGES.browser().click(".ask button", "Show images");
    PAGES.browser().waitUntil("the first picture", () -> remoteServer.asked().contains("/0"));
  }

  /**
   * The frame's content security policy blocks loads even without the sanitizer. The exception is
   * {@code preconnect}, which only the sanitizer can stop.
   */
  @Test
  void theFrameAloneBlocksRemoteContentEvenWithoutSanitizing() throws Exception {
    PAGES.logIn(1, PAGES.account("walled"));
    PAGES
        .browser()
        .runLong(
            """
            const [ways, done] = arguments;
            const letter = new URL('letter.js', performance.getEntriesByType('resource').map(each => each.name).find(name => name.endsWith('/jmap.js'))).href;
            import(letter).then(async ({FRAME, SANDBOX}) => {
              await Promise.all(ways.map(async way => {
                const frame = document.createElement('iframe');
                frame.sandbox = SANDBOX;
                frame.src = FRAME;
                const loaded = new Promise(resolve => frame.onload = resolve);
                document.body.append(frame);
                await loaded;
                frame.contentDocument.documentElement.innerHTML = way;
              }));
              done();
            });
            """,
            ways());
    settle();
    assertThat(remoteServer.asked()).isEmpty();
  }
}
