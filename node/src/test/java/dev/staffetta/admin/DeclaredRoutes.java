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
    return table(new AdminServices());
  }

  /** Services from which a feature's module can create its routes. */
  public static AdminServices services() {
    AdminServices services = new AdminServices();
    table(services);
    return services;
  }

  private static RouteTable table(AdminServices services) {
    return AdminRoutes.table(
        stub(Directory.class, services),
        stub(QueueAdmin.class, services),
        stub(AdminOperations.class, services),
        CompletableFuture::new);
  }

  /** Building the table only collects the ports that its handlers will call. */
  private static <T> T stub(Class<T> port, AdminServices services) {
    return Reflection.newProxy(
        port,
        (proxy, method, arguments) ->
            method.getReturnType() == AdminServices.class
                ? services
                : stub(method.getReturnType(), services));
  }
}
