package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.model.AccountId;
import dev.staffetta.node.TestNode;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cluster's page as an operator uses it. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class AdminConsolePageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private static Browser browser;

  @BeforeAll
  static void open() throws Exception {
    browser = PAGES.browser();
    browser.open(PAGES.node(1).node().adminUrl().toString());
    browser.write("input[name=token]", "not the token");
    browser.click("button.first");
    browser.see("[role=alert]", "the admin token is missing or wrong");
    browser.write("input[name=token]", PAGES.adminToken());
    browser.click("button.first");
    browser.see("h2", "node1");
  }

  private static void goTo(String room) {
    browser.click("nav a", room);
  }

  @Test
  void aCommandIsShownBeforeItIsRun() {
    goTo("Domains");
    browser.click("button", "Add domain");
    browser.write("dialog input", "third.example; reboot");
    browser.see("dialog code", "staffetta domain add 'third.example; reboot'");
    browser.click("dialog .first");
    browser.see("dialog [role=alert]", "third.example; reboot");
    browser.write("dialog input", "third.example");
    browser.see("dialog code", "staffetta domain add third.example");
    browser.click("dialog .first");
    browser.see("summary", "third.example");
    assertThat(TestNode.await(PAGES.node(1).directory().domains())).contains("third.example");
  }

  @Test
  void accountsAreMadeChangedAndRemoved() {
    goTo("Accounts");
    browser.click("button", "Add account");
    browser.write("dialog input[type=text]", "carla@example.com");
    browser.write("dialog input[type=password]", "kept-by-carla");
    browser.click("dialog .first");
    browser.click("summary", "carla@example.com");
    browser.click("details[open] button", "Quota");
    browser.write("dialog input", "2");
    browser.see("dialog code", "staffetta account quota carla@example.com 2GiB");
    browser.click("dialog .first");
    browser.waitUntil("a quota of 2 GiB", () -> limit("carla@example.com") == 2L << 30);
    browser.see("details[open] p", "used of 2.0 GiB");
    browser.click("details[open] button", "Remove");
    browser.write("dialog input", "carla@example.com");
    browser.click("dialog .first");
    browser.seeNo("summary", "carla@example.com");
  }

  @Test
  void anAddressThatNobodyEncodedIsTakenAsItStands() {
    browser.run("location.hash = '#/queue/100%'");
    browser.see("h1", "100%");
    browser.run("location.hash = '#/trace/100%'");
    browser.see("main p", "No recent outbound message has this ID");
  }

  /** What a node of three says when the second has died, and then does not answer itself. */
  @Test
  void whatIsNotKnownOfADeadNodeIsNotSaid() {
    goTo("Nodes");
    browser.see("h2", "node1");
    browser.run(
        """
        window.ask = window.fetch;
        window.fetch = async (path, request) => {
          const answer = await ask(path, request);
          if (path !== '/v1/status') {
            return answer;
          }
          const status = await answer.json();
          const [self] = status.nodes;
          const dead = {...self, name: 'node2', state: 'down', wanted: 'unknown', version: '', pid: 0,
            uptimeSeconds: 0, leads: 0, replicas: 16, bytes: 0, freeBytes: 0, totalBytes: 0,
            lastHeard: '2026-01-02T03:04:05Z'};
          const partitions = status.partitions.map(each => ({...each,
            replicas: [...each.replicas, {...each.replicas[0], node: 'node2', state: 'no answer'}]}));
          return new Response(JSON.stringify({...status, nodes: [self, dead], partitions}),
            {headers: {'Content-Type': 'application/json'}});
        };
        """);
    try {
      browser.see(".troubles li", "node2 is down (last seen at 2026-01-02T03:04:05Z)");
      browser.see(".troubles li", "no quorum");
      browser.see(".top .pill", "needs attention");
      String dead = browser.see(".node", "node2").getText();
      assertThat(dead).contains("16 replicas", "2026-01-02").doesNotContain("uptime", "pid");
      assertThat(dead).doesNotContain("Resume", "Drain");
      browser.run("window.fetch = () => Promise.reject(new TypeError())");
      browser.see("[role=alert]", "this node is not responding");
      browser.see("[role=alert]", "Showing data as of");
    } finally {
      browser.run("window.fetch = window.ask");
    }
    browser.see(".top .pill", "healthy");
    assertThat(browser.all("[role=alert]")).isEmpty();
  }

  /** To a browser the same node is another one by another name: it stands in for the dead one. */
  @Test
  void aPageWhoseNodeDiesGoesOnWithTheNext() throws Exception {
    String node = PAGES.node(1).node().adminUrl().toString();
    browser.open(node.replace("127.0.0.1", "localhost"));
    browser.write("input[name=token]", PAGES.adminToken());
    browser.click("button.first");
    goTo("Domains");
    browser.run(
        """
        window.ask = window.fetch;
        window.isDead = request => request?.method === 'PUT';
        window.fetch = (url, request) => new URL(url, location).origin === location.origin && isDead(request)
          ? Promise.reject(new TypeError()) : ask(url, request);
        """);
    try {
      browser.click("button", "Add domain");
      browser.write("dialog input", "fourth.example");
      browser.click("dialog .first");
      browser.see("dialog [role=alert]", "may or may not have been applied");
      browser.run("window.isDead = () => true");
      browser.see("main [role=status]", "is not responding. Now using 127.0.0.1");
      browser.click("dialog .first");
      browser.see("summary", "fourth.example");
      browser.run("window.isDead = () => false");
      browser.seeNo("main [role=status]", "is not responding");
    } finally {
      browser.open(node);
      browser.see("main h1");
    }
  }

  private static long limit(String address) {
    return TestNode.await(PAGES.node(1).directory().quota(new AccountId(address))).limit();
  }

  @Test
  void eachRoomHasSomethingToSay() {
    goTo("Queue");
    browser.see("h1", "The queue is empty");
    goTo("Trace");
    browser.write("main input", "<nobody@example.com>");
    browser.click("main button.first");
    browser.see("main p", "No recent outbound message has this ID");
    goTo("Metrics");
    browser.see("td", "staffetta_build");
    goTo("Nodes");
    browser.see("td", "ready");
    assertThat(Axe.complaints(browser)).isEmpty();
  }
}
