package dev.staffetta.load.features;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.dav.xml.XmlNames;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** JMAP, as webmail uses it, and DAV. */
final class WebProbes {
  private static final String NEWEST =
      "['Email/query',{'accountId':'ME','limit':30,%s},'q']"
          .formatted("'sort':[{'property':'receivedAt','isAscending':false}]");
  private static final String LIST =
      """
      ['Email/get',{'accountId':'ME','#ids':{'resultOf':'q','name':'Email/query','path':'/ids'},
       'properties':['threadId','keywords','from','subject','preview']},'g'],
      ['Thread/get',{'accountId':'ME',
       '#ids':{'resultOf':'g','name':'Email/get','path':'/list/*/threadId'}},'t']""";

  private final Map<Customer, String> accountIds = new ConcurrentHashMap<>();

  List<Probe> all() {
    return List.of(
        new Probe("JMAP: session", c -> accountIds.put(c, accountId(c))),
        jmap("folders", "['Mailbox/get',{'accountId':'ME'},'0']"),
        jmap("folder tree", "['Mailbox/query',{'accountId':'ME','sortAsTree':true},'0']"),
        jmap("newest messages", NEWEST + "," + LIST),
        query("sorted by sender", "'sort':[{'property':'from'}]"),
        query("unread", "'filter':{'notKeyword':'$seen'},'collapseThreads':true"),
        query("search text", "'filter':{'text':'zeppelin'}"),
        query("search sender", "'filter':{'from':'sender17'}"),
        new Probe("JMAP: flag and unflag 30 messages", this::flag),
        jmap("identities", "['Identity/get',{'accountId':'ME'},'0']"),
        jmap("quota", "['Quota/get',{'accountId':'ME'},'0']"),
        contacts("contacts by name", "'sort':[{'property':'name/surname'}]"),
        contacts("search contacts", "'filter':{'text':'item29'}"),
        new Probe("DAV: list contacts", c -> c.dav().list(c.addressBook()).ok()),
        new Probe("DAV: first sync of events", c -> c.dav().sync(c.calendar(), "", 0).ok()),
        new Probe("DAV: search contacts", WebProbes::searchContacts),
        new Probe("DAV: free time of a month", WebProbes::freeBusy),
        new Probe("DAV: add and delete an event", WebProbes::addEvent),
        new Probe("Webmail: its page", c -> c.dav().send("GET", "/", "").ok()));
  }

  private Probe jmap(String name, String calls) {
    return new Probe("JMAP: " + name, customer -> call(customer, calls));
  }

  private Probe query(String name, String arguments) {
    return jmap(
        name,
        "['Email/query',{'accountId':'ME','limit':30,'calculateTotal':true,%s},'q'],%s"
            .formatted(arguments, LIST));
  }

  private Probe contacts(String name, String arguments) {
    return jmap(
        name,
        """
        ['ContactCard/query',{'accountId':'ME','limit':50,%s},'q'],
        ['ContactCard/get',{'accountId':'ME',
         '#ids':{'resultOf':'q','name':'ContactCard/query','path':'/ids'}},'g']"""
            .formatted(arguments));
  }

  private static String accountId(Customer customer) throws IOException, InterruptedException {
    WebClient web = customer.web();
    return WebClient.json(web.send(web.request("/jmap/session")))
        .at("/primaryAccounts/urn:ietf:params:jmap:mail")
        .asText();
  }

  private void flag(Customer customer) throws IOException, InterruptedException {
    JsonNode ids = call(customer, NEWEST).at("/0/1/ids");
    for (String value : List.of("true", "null")) {
      String patches =
          ids.valueStream()
              .map(id -> "'%s':{'keywords/$flagged':%s}".formatted(id.asText(), value))
              .collect(Collectors.joining(","));
      JsonNode reply =
          call(customer, "['Email/set',{'accountId':'ME','update':{" + patches + "}},'0']");
      if (reply.at("/0/1/updated").size() != ids.size()) {
        throw new IOException("not all updated: " + reply);
      }
    }
  }

  private JsonNode call(Customer customer, String calls) throws IOException, InterruptedException {
    String using =
        List.of("core", "mail", "submission", "quota", "contacts").stream()
            .map("'urn:ietf:params:jmap:%s'"::formatted)
            .collect(Collectors.joining(","));
    String request =
        "{'using':[%s],'methodCalls':[%s]}"
            .formatted(using, calls.replace("'ME'", "'" + accountIds.get(customer) + "'"));
    JsonNode reply = WebClient.json(customer.web().jmap(request.replace('\'', '"')));
    JsonNode responses = reply.path("methodResponses");
    if (responses.isEmpty()
        || responses.valueStream().anyMatch(one -> one.path(0).asText().equals("error"))) {
      throw new IOException("refused: " + reply);
    }
    return responses;
  }

  private static void searchContacts(Customer customer) throws IOException, InterruptedException {
    String request =
        """
        <addressbook-query xmlns='%s' xmlns:d='DAV:'><d:prop><address-data/></d:prop><filter>
        <prop-filter name='EMAIL'><text-match>item29</text-match></prop-filter>
        </filter></addressbook-query>"""
            .formatted(XmlNames.CARDDAV);
    customer.dav().send("REPORT", customer.addressBook(), request, "Depth", "1").ok();
  }

  private static void freeBusy(Customer customer) throws IOException, InterruptedException {
    String request =
        "<free-busy-query xmlns='%s'><time-range start='%s' end='%s'/></free-busy-query>"
            .formatted(
                XmlNames.CALDAV,
                LightweightDavClient.utc(Customer.FIRST_EVENT.minus(Duration.ofDays(30))),
                LightweightDavClient.utc(Customer.FIRST_EVENT));
    customer.dav().send("REPORT", customer.calendar(), request, "Depth", "1").ok();
  }

  private static void addEvent(Customer customer) throws IOException, InterruptedException {
    String path = customer.calendar() + "new.ics";
    customer.dav().send("PUT", path, LightweightDavClient.event("new", Customer.FIRST_EVENT)).ok();
    customer.dav().send("DELETE", path, "").ok();
  }
}
