package dev.staffetta.store.link;

import java.io.IOException;
import java.io.Serial;

/** The peer was reached but refused the request, giving a reason. */
public final class PeerRefusedException extends IOException {
  @Serial private static final long serialVersionUID = 1;

  PeerRefusedException(String reason) {
    super(reason);
  }
}
