package dev.staffetta.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.domain.registry.DomainRecords;
import dev.staffetta.node.TestNode;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("release")
class PartitionExportTest {
  @RegisterExtension static final TenantNodeFixture NODE = new TenantNodeFixture();

  @Test
  void aMigrationStaysOutOfBackups() {
    Store store = NODE.node().store();
    for (KeyFamily family : List.of(KeyFamily.MIGRATION, KeyFamily.SCIM)) {
      TestNode.await(
          DomainRecords.open(store, family, "export.example")
              .thenCompose(records -> records.batch().put("marker", "of " + family).write()));
    }
    int partition = store.partitionOf("export.example");
    StringBuilder exported = new StringBuilder();
    try (PartitionExport export = new PartitionExport(partition, () -> store.view(partition))) {
      for (int part = 0; part < 1000 && exported.indexOf("of SCIM") < 0; part++) {
        exported.append(export.next().build().toString());
      }
    }
    assertThat(exported).contains("of SCIM").doesNotContain("of MIGRATION");
  }
}
