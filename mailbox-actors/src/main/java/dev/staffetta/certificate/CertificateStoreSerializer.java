package dev.staffetta.certificate;

import dev.staffetta.certificate.proto.PapersProto;
import dev.staffetta.sharding.VersionedSerializer;
import org.pcollections.TreePMap;

/** Serializes the certificate store's entries as defined in {@code papers.proto}. */
public final class CertificateStoreSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7310;

  /** Made by Pekko. */
  public CertificateStoreSerializer() {
    super(IDENTIFIER);
    registerCodec(
        "kept.1",
        CertificateStoreChange.EntryStored.class,
        kept -> paper(kept.name(), kept.text()),
        PapersProto.Paper.parser(),
        paper -> new CertificateStoreChange.EntryStored(paper.getName(), paper.getText()));
    registerCodec(
        "dropped.1",
        CertificateStoreChange.EntryRemoved.class,
        dropped -> PapersProto.Dropped.newBuilder().setName(dropped.name()).build(),
        PapersProto.Dropped.parser(),
        dropped -> new CertificateStoreChange.EntryRemoved(dropped.getName()));
    registerCodec(
        "papers.1",
        CertificateStoreChange.Entries.class,
        CertificateStoreSerializer::papers,
        PapersProto.Papers.parser(),
        CertificateStoreSerializer::papers);
  }

  private static PapersProto.Paper paper(String name, String text) {
    return PapersProto.Paper.newBuilder().setName(name).setText(text).build();
  }

  private static PapersProto.Papers papers(CertificateStoreChange.Entries papers) {
    PapersProto.Papers.Builder stored =
        PapersProto.Papers.newBuilder().setVersion(papers.version());
    papers.byName().forEach((name, text) -> stored.addPapers(paper(name, text)));
    return stored.build();
  }

  private static CertificateStoreChange.Entries papers(PapersProto.Papers stored) {
    TreePMap<String, String> byName = TreePMap.empty();
    for (PapersProto.Paper paper : stored.getPapersList()) {
      byName = byName.plus(paper.getName(), paper.getText());
    }
    return new CertificateStoreChange.Entries(byName, stored.getVersion());
  }
}
