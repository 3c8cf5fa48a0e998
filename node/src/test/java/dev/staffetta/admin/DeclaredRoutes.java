package dev.staffetta.admin;

import com.google.common.reflect.Reflection;
import dev.staffetta.admin.cluster.AdminOperations;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.RouteTable;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.QueueAdmin;
import java.util.concurrent.CompletableFuture;

/** The admin API's route table, without a node behind it. */
public final class DeclaredRoutes {
  private DeclaredRoutes() {}

  public static RouteTable table() {
    return AdminRoutes.table(
        stub(Directory.class),
        stub(QueueAdmin.class),
        stub(AdminOperations.class),
        CompletableFuture::new);
  }

  /** Building the table only collects the ports that its handlers will call. */
  private static <T> T stub(Class<T> port) {
    return Reflection.newProxy(
        port,
        (proxy, method, arguments) ->
            method.getReturnType() == AdminServices.class
                ? new AdminServices()
                : stub(method.getReturnType()));
  }
}
