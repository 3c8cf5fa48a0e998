package dev.staffetta.features;

import dev.staffetta.admin.cluster.JobRoutes;
import dev.staffetta.admin.cluster.NodeRoutes;
import dev.staffetta.admin.cluster.RecoveryRoutes;
import dev.staffetta.admin.cluster.SecretsRoutes;
import dev.staffetta.admin.cluster.UpgradeRoutes;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.Routes;
import dev.staffetta.admin.feature.FeatureModule;
import dev.staffetta.placement.NodeConfigExchange;
import dev.staffetta.placement.PlacementAgent;
import dev.staffetta.sharding.LeaderGossipActor;
import dev.staffetta.sharding.NodeCall;
import dev.staffetta.sharding.SurvivorScanService;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.table.Table;
import dev.staffetta.upgrade.UpgradeTables;
import java.util.List;

/** Nodes, partitions, upgrades and the control of background jobs. */
public final class ClusterModule implements FeatureModule {
  @Override
  public String name() {
    return "Cluster";
  }

  @Override
  public List<Table<?, ?>> tables() {
    return UpgradeTables.ALL;
  }

  @Override
  public List<Job> jobs() {
    return List.of(Job.SPLIT_CLEANUP);
  }

  @Override
  public List<NodeCall<?>> nodeCalls() {
    return List.of(
        LeaderGossipActor.CALL,
        NodeConfigExchange.CALL,
        PlacementAgent.CALL,
        SurvivorScanService.CALL);
  }

  @Override
  public List<Routes> routes(AdminServices services) {
    return List.of(
        new JobRoutes(services),
        new NodeRoutes(services),
        new RecoveryRoutes(services),
        new SecretsRoutes(services),
        new UpgradeRoutes(services));
  }
}
