package dev.staffetta.web.page;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import dev.staffetta.web.page.ThreadedAccount.Copy;
import dev.staffetta.web.page.ThreadedAccount.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

/**
 * Random searches, selections, actions, undos, reloads and network cuts in webmail. After each,
 * what the page claims is compared with what IMAP sees. {@code -Dseed} and {@code -Dsteps} change
 * the run.
 */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class SeededMailActionsPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  /** A folder or a search, and the copies of messages that it means. */
  private record View(String name, Predicate<Copy> means) {
    static View folder(String name, String folder) {
      return new View(name, copy -> copy.folder().equals(folder));
    }

    static View search(String text, Predicate<Message> matches) {
      return new View(text, copy -> matches.test(copy.message()) && !copy.isDiscarded());
    }

    boolean isIn(String folder) {
      return name.equalsIgnoreCase(folder) || name.equalsIgnoreCase("in:" + folder);
    }
  }

  private static final List<View> VIEWS =
      List.of(
          View.folder("Inbox", "INBOX"),
          View.folder("Offers", "Offers"),
          View.folder("Junk", "Junk"),
          View.folder("in:junk", "Junk"),
          View.folder("in:trash", "Trash"),
          View.search("from:shop", Message::isFromShop),
          View.search("is:starred", Message::isStarred),
          View.search("before:2024-01-01", message -> message.time().getYear() < 2024),
          new View(
              "in:inbox from:shop",
              copy -> copy.folder().equals("INBOX") && copy.message().isFromShop()),
          new View("in:anywhere -from:shop", copy -> !copy.message().isFromShop()));

  private enum Disturbance {
    NONE,
    EXPUNGE,
    LOST_REQUEST,
    LOST_RESPONSE,
    RELOAD
  }

  /** Holds the write of a given number, before or after the server has it. */
  private static final String HOLD_WRITE =
      """
      const [number, losesResponse] = arguments;
      const real = (window.realFetch ??= fetch);
      let writes = 0;
      window.release = null;
      window.fetch = async (...request) => {
        const isHeld = /"Email\\/set".*("mailboxIds|"destroy":\\[")/.test(request[1]?.body) && ++writes === number;
        if (isHeld) {
          await new Promise(resolve => (window.release = resolve));
        }
        const response = await real(...request);
        return isHeld && losesResponse ? Promise.reject(new TypeError('lost')) : response;
      };
      """;

  private static final String ROWS =
      """
      return Object.fromEntries([...document.querySelectorAll('.row a')]
        .map(row => [row.querySelector('.subject').textContent, Number(row.querySelector('.number')?.textContent ?? 1)]));
      """;

  private static final String RESULT = ".notice:not([aria-busy=true])";
  private static final Pattern CLAIM =
      Pattern.compile("^(?:([\\d,]+) (?:messages )?)?(?i:archived|deleted|moved)");
  private static final int BATCH_SIZE = 500;

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final Browser browser = PAGES.browser();
  private final SoftAssertions softly = new SoftAssertions();
  private String step = "";

  @Test
  void whatThePageClaimsIsWhatImapSees() throws IOException {
    String user = PAGES.account("seeded");
    try (ThreadedAccount account = new ThreadedAccount(PAGES.node(1), user, random)) {
      PAGES.logIn(1, user);
      List<View> views = new ArrayList<>();
      for (int number = 0; number < Integer.getInteger("steps", 20); number++) {
        if (views.isEmpty()) {
          views.addAll(VIEWS);
          Collections.shuffle(views, random);
        }
        View view = views.removeLast();
        step = "seed %d, step %d, %s".formatted(seed, number, view.name());
        Disturbance disturbance = Disturbance.values()[number % Disturbance.values().length];
        try {
          step(account, view, disturbance);
        } catch (AssertionError e) {
          softly.fail(step + ": " + e.getMessage());
          browser.reload();
        }
      }
    }
    softly.assertAll();
  }

  private void step(ThreadedAccount account, View view, Disturbance disturbance)
      throws IOException {
    Set<Copy> before = account.copies();
    Set<Copy> shown = before.stream().filter(view.means()).collect(toSet());
    open(view);
    Map<String, Long> rows = rowsOf(shown);
    softly.assertThat(browser.run(ROWS)).as(step + ": the rows").isEqualTo(rows);
    if (shown.isEmpty()) {
      return;
    }
    Set<String> selected = select(rows.keySet().stream().sorted().toList());
    Set<Copy> meant =
        shown.stream().filter(copy -> selected.contains(copy.message().subject())).collect(toSet());
    char key = "e#!".charAt(random.nextInt(3));
    Optional<String> target = targetOf(key, view);
    Set<Copy> leaving =
        meant.stream().filter(copy -> !target.equals(Optional.of(copy.folder()))).collect(toSet());
    step += ", key %s on %d messages, %s".formatted(key, messagesOf(meant).size(), disturbance);

    System.out.println(step);

    // The last write, so that earlier batches are done.
    int held = Math.max(1, (messagesOf(leaving).size() + BATCH_SIZE - 1) / BATCH_SIZE);
    browser.run(HOLD_WRITE, held, disturbance == Disturbance.LOST_RESPONSE);
    browser.pressKey(String.valueOf(key));
    if (target.isEmpty()) {
      browser.see(
          "dialog h2",
          messagesOf(meant).size() == 1
              ? "this message"
              : "%,d messages".formatted(messagesOf(meant).size()));
      browser.click("dialog .first");
    }
    if (leaving.isEmpty()) {
      browser.see(RESULT, "Skipped");
      softly.assertThat(account.copies()).as(step).isEqualTo(before);
      return;
    }
    browser.waitUntil("the write", () -> browser.run("return !!window.release").equals(true));
    softly.assertThat(browser.all(RESULT)).as(step + ": a result before the write").isEmpty();
    Set<Copy> remaining = disturb(account, disturbance, before, leaving);
    if (disturbance == Disturbance.RELOAD) {
      compare(account.copies(), before, leaving, target);
      return;
    }
    String notice = browser.see(RESULT + " span").getText();
    Set<Message> moved = compare(account.copies(), remaining, leaving, target);
    compareClaim(
        notice,
        moved.size(),
        messagesOf(Sets.intersection(leaving, remaining)).size(),
        disturbance);
    if (target.isPresent()
        && (notice.contains("failed") || !moved.isEmpty())
        && random.nextInt(5) > 0) {
      browser.click(".notice button", "Undo");
      browser.see(RESULT, "moved back: %,d".formatted(moved.size()));
      softly
          .assertThat(Sets.symmetricDifference(account.copies(), remaining))
          .as(step + ": after Undo")
          .isEmpty();
    }
  }

  /** The settings are in between, so that the list is a new one. */
  private void open(View view) {
    browser.seeNo(".alone", "");
    browser.run(
        "document.querySelectorAll('.notice button').forEach(one => one.textContent === 'OK' && one.click())");
    browser.click(".user");
    if (random.nextInt(4) == 0) {
      browser.reload();
    }
    browser.click(".folders a", "Sent");
    browser.see(".list h1", "Sent");
    if (view.name().contains(":")) {
      browser.write(".search input", view.name());
      browser.press(Keys.ENTER);
    } else {
      browser.click(".folders a", view.name());
    }
    browser.seeNo(".list h1", "Sent");
    browser.see(".list .empty, .row a");
  }

  /** Selects all conversations, ticks some, or opens one. */
  private Set<String> select(List<String> subjects) {
    Set<String> selected = new HashSet<>(Set.of(subjects.get(random.nextInt(subjects.size()))));
    switch (random.nextInt(4)) {
      case 0 -> {
        String subject = selected.iterator().next();
        browser.run("location.hash = arguments[0].hash", browser.see(".row a", subject));
        browser.see(".conversation h1", subject);
      }
      case 1 -> {
        subjects.stream().filter(any -> random.nextBoolean()).forEach(selected::add);
        selected.forEach(
            subject ->
                browser.run(
                    "arguments[0].querySelector('[role=checkbox]').click()",
                    browser.see(".row", subject)));
      }
      default -> {
        selected.addAll(subjects);
        browser.click(".select-all");
      }
    }
    browser.run("document.activeElement.blur()");
    return selected;
  }

  /** Empty if the messages are deleted permanently. */
  private static Optional<String> targetOf(char key, View view) {
    return switch (key) {
      case 'e' -> Optional.of("Archive");
      case '!' -> Optional.of(view.isIn("Junk") ? "INBOX" : "Junk");
      default -> Optional.of("Trash").filter(trash -> !view.isIn(trash));
    };
  }

  /** Lets the held write go on. Returns the copies that no other client has removed. */
  private Set<Copy> disturb(
      ThreadedAccount account, Disturbance disturbance, Set<Copy> before, Set<Copy> leaving)
      throws IOException {
    switch (disturbance) {
      case NONE, LOST_RESPONSE -> browser.run("release()");
      case LOST_REQUEST ->
          browser.whileOffline(
              () -> {
                browser.run("release()");
                browser.see(RESULT, "failed");
              });
      case RELOAD -> {
        softly
            .assertThat(
                browser.run("return dispatchEvent(new Event('beforeunload', {cancelable: true}))"))
            .as(step + ": may leave without a warning")
            .isEqualTo(false);
        browser.reload();
      }
      case EXPUNGE -> {
        Optional<Message> waiting =
            Sets.intersection(leaving, account.copies()).stream()
                .map(Copy::message)
                .min(Message.BY_TIME);
        Set<Copy> gone =
            before.stream()
                .filter(copy -> waiting.equals(Optional.of(copy.message())))
                .collect(toSet());
        account.expunge(gone);
        browser.run("release()");
        return Sets.difference(before, gone);
      }
    }
    return before;
  }

  /** Each message must have been moved as it was meant, or not at all. Returns those that were. */
  private Set<Message> compare(
      Set<Copy> now, Set<Copy> before, Set<Copy> leaving, Optional<String> target) {
    Set<Message> moved = messagesOf(Sets.difference(Sets.intersection(leaving, before), now));
    Set<Copy> expected = new HashSet<>(before);
    expected.removeIf(copy -> moved.contains(copy.message()) && leaving.contains(copy));
    target.ifPresent(folder -> moved.forEach(message -> expected.add(new Copy(folder, message))));
    softly
        .assertThat(byFolder(Sets.difference(expected, now)))
        .as(step + ": taken but not meant")
        .isEmpty();
    softly
        .assertThat(byFolder(Sets.difference(now, expected)))
        .as(step + ": where they should not be")
        .isEmpty();
    return moved;
  }

  private void compareClaim(String notice, int moved, int movable, Disturbance disturbance) {
    Matcher claim = CLAIM.matcher(notice);
    int claimed =
        !claim.find()
            ? 0
            : claim.group(1) == null ? 1 : Integer.parseInt(claim.group(1).replace(",", ""));
    if (disturbance == Disturbance.LOST_RESPONSE) {
      assertThat(notice).contains("failed", "may have changed");
      softly.assertThat(claimed).as(step + ": " + notice).isBetween(moved - BATCH_SIZE, moved);
    } else {
      softly.assertThat(claimed).as(step + ": " + notice).isEqualTo(moved);
    }
    if (disturbance == Disturbance.NONE || disturbance == Disturbance.EXPUNGE) {
      softly.assertThat(moved).as(step + ": messages that moved").isEqualTo(movable);
    }
  }

  private static Map<String, Long> rowsOf(Set<Copy> copies) {
    return messagesOf(copies).stream().collect(groupingBy(Message::subject, counting()));
  }

  private static Map<String, Long> byFolder(Set<Copy> copies) {
    return copies.stream().collect(groupingBy(Copy::folder, counting()));
  }

  private static Set<Message> messagesOf(Set<Copy> copies) {
    return copies.stream().map(Copy::message).collect(toSet());
  }
}
