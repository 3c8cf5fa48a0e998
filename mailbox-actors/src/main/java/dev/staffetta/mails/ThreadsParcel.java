package dev.staffetta.mails;

import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Mails.MailThread;
import dev.staffetta.ports.Mails.ThreadList;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import java.util.ArrayList;
import java.util.List;

/** A list of threads sent in chunks. A chunk may hold only a range of a long thread. */
record ThreadsParcel(ThreadList value, List<List<MailThread>> pieces)
    implements Parcel<ThreadList> {
  private static final int LONGEST = 5000;

  ThreadsParcel(ThreadList value) {
    this(
        value,
        ListPieces.of(stretches(value.threads()), thread -> 60 + 20 * thread.mails().size()));
  }

  private static List<MailThread> stretches(List<MailThread> threads) {
    List<MailThread> stretches = new ArrayList<>();
    for (MailThread thread : threads) {
      List<ContentId> mails = thread.mails();
      for (int from = 0; from < mails.size(); from += LONGEST) {
        stretches.add(
            new MailThread(
                thread.id(), mails.subList(from, Math.min(from + LONGEST, mails.size()))));
      }
    }
    return stretches;
  }

  @Override
  public Label<ThreadList> label() {
    return new ThreadsLabel(value.state());
  }

  @Override
  public int parts() {
    return pieces.size();
  }

  @Override
  public EntityMessage part(int number) {
    return new ThreadsPart(pieces.get(number));
  }

  /** All but the threads. */
  record ThreadsLabel(String state) implements Label<ThreadList> {
    @Override
    public ThreadList open(List<EntityMessage> parts) {
      List<MailThread> threads = new ArrayList<>();
      for (EntityMessage part : parts) {
        for (MailThread next : ((ThreadsPart) part).threads()) {
          int last = threads.size() - 1;
          if (last >= 0 && threads.get(last).id() == next.id()) {
            List<ContentId> both = new ArrayList<>(threads.get(last).mails());
            both.addAll(next.mails());
            threads.set(last, new MailThread(next.id(), both));
          } else {
            threads.add(next);
          }
        }
      }
      return new ThreadList(state, threads);
    }
  }

  /** Some threads. */
  record ThreadsPart(List<MailThread> threads) implements EntityMessage {
    ThreadsPart {
      threads = List.copyOf(threads);
    }
  }
}
