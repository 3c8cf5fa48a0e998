package dev.staffetta.dkim;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Looks up the key records that domains publish in DNS. */
@FunctionalInterface
public interface DkimKeyResolver {
  /** Of a name, the texts of its TXT records; empty: nobody can say now. */
  CompletionStage<Optional<List<String>>> lookUpTxt(String name);
}
