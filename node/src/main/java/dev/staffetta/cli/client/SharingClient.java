package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.account.IdentityRoutes.ChangeResponse;
import dev.staffetta.admin.account.SharingRoutes.SharesResponse;
import dev.staffetta.admin.endpoint.AdminJson;
import java.util.Map;

/**
 * The admin API client for grants between accounts. Methods that make a change return whether
 * anything changed.
 */
public final class SharingClient {
  private final AdminConnection connection;

  SharingClient(AdminConnection connection) {
    this.connection = connection;
  }

  public boolean share(String owner, String grantee, boolean isReadOnly, boolean maySendAs)
      throws CommandFailedException {
    Map<String, Boolean> body = Map.of("readOnly", isReadOnly, "sendAs", maySendAs);
    return isChanged(connection.call("PUT", path(owner) + "/" + segment(grantee), body));
  }

  public boolean unshare(String owner, String grantee) throws CommandFailedException {
    return isChanged(connection.call("DELETE", path(owner) + "/" + segment(grantee)));
  }

  public SharesResponse list(String account) throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", path(account)), SharesResponse.class);
  }

  private static String path(String account) {
    return "/v1/accounts/" + segment(account) + "/shares";
  }

  private static boolean isChanged(String response) {
    return AdminJson.readResponse(response, ChangeResponse.class).changed();
  }
}
