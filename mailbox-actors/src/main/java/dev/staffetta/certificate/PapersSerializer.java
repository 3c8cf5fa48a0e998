package dev.staffetta.certificate;

import dev.staffetta.certificate.proto.PapersProto;
import dev.staffetta.sharding.VersionedSerializer;
import org.pcollections.TreePMap;

/** Serializes the certificate store's entries as defined in {@code papers.proto}. */
public final class PapersSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7310;

  /** Made by Pekko. */
  public PapersSerializer() {
    super(IDENTIFIER);
    form(
        "kept.1",
        PapersChange.Kept.class,
        kept -> paper(kept.name(), kept.text()),
        PapersProto.Paper.parser(),
        paper -> new PapersChange.Kept(paper.getName(), paper.getText()));
    form(
        "dropped.1",
        PapersChange.Dropped.class,
        dropped -> PapersProto.Dropped.newBuilder().setName(dropped.name()).build(),
        PapersProto.Dropped.parser(),
        dropped -> new PapersChange.Dropped(dropped.getName()));
    form(
        "papers.1",
        PapersChange.Papers.class,
        PapersSerializer::papers,
        PapersProto.Papers.parser(),
        PapersSerializer::papers);
  }

  private static PapersProto.Paper paper(String name, String text) {
    return PapersProto.Paper.newBuilder().setName(name).setText(text).build();
  }

  private static PapersProto.Papers papers(PapersChange.Papers papers) {
    PapersProto.Papers.Builder stored =
        PapersProto.Papers.newBuilder().setVersion(papers.version());
    papers.byName().forEach((name, text) -> stored.addPapers(paper(name, text)));
    return stored.build();
  }

  private static PapersChange.Papers papers(PapersProto.Papers stored) {
    TreePMap<String, String> byName = TreePMap.empty();
    for (PapersProto.Paper paper : stored.getPapersList()) {
      byName = byName.plus(paper.getName(), paper.getText());
    }
    return new PapersChange.Papers(byName, stored.getVersion());
  }
}
