package dev.staffetta.imap.grammar;

/** A visitor with one method for each kind of command. */
public interface ImapCommandVisitor {
  void capability(ImapCommand.Capability command);

  void noop(ImapCommand.Noop command);

  void logout(ImapCommand.Logout command);

  void id(ImapCommand.Id command);

  void startTls(ImapCommand.StartTls command);

  void authenticate(ImapCommand.Authenticate command);

  void login(ImapCommand.Login command);

  void enable(ImapCommand.Enable command);

  void compress(ImapCommand.Compress command);

  void select(ImapCommand.Select command);

  void create(ImapCommand.Create command);

  void delete(ImapCommand.Delete command);

  void rename(ImapCommand.Rename command);

  void subscribe(ImapCommand.Subscribe command);

  void unsubscribe(ImapCommand.Unsubscribe command);

  void listMailboxes(ImapCommand.ListMailboxes command);

  void listSubscribed(ImapCommand.ListSubscribed command);

  void status(ImapCommand.Status command);

  void namespace(ImapCommand.Namespace command);

  void getQuota(ImapCommand.GetQuota command);

  void getQuotaRoot(ImapCommand.GetQuotaRoot command);

  void setQuota(ImapCommand.SetQuota command);

  void setNotify(ImapCommand.Notify command);

  void metadata(ImapCommand.Metadata command);

  void acl(ImapCommand.Acl command);

  void idle(ImapCommand.Idle command);

  void check(ImapCommand.Check command);

  void close(ImapCommand.Close command);

  void unauthenticate(ImapCommand.Unauthenticate command);

  void unselect(ImapCommand.Unselect command);

  void expunge(ImapCommand.Expunge command);

  void uidExpunge(ImapCommand.UidExpunge command);

  void search(ImapCommand.Search command);

  void searchMailboxes(ImapCommand.SearchMailboxes command);

  void sort(ImapCommand.Sort command);

  void thread(ImapCommand.Threads command);

  void uidBatches(ImapCommand.UidBatches command);

  void unknownCharset(ImapCommand.UnknownCharset command);

  void fetch(ImapCommand.Fetch command);

  void store(ImapCommand.Store command);

  void copy(ImapCommand.Copy command);

  void move(ImapCommand.Move command);
}
