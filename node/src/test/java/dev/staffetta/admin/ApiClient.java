package dev.staffetta.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.staffetta.admin.endpoint.AdminJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;

/** Sends admin requests with fixed headers. A request is written as {@code GET /v1/domains}. */
public record ApiClient(HttpClient http, String origin, Map<String, String> headers) {
  /** The same client with one more header. */
  public ApiClient with(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new ApiClient(http, origin, more);
  }

  public ApiClient withToken(String token) {
    return with("Authorization", "Bearer " + token);
  }

  /** Sends a body that is written with ' for ". */
  public HttpResponse<String> send(String request, String body) {
    String[] parts = request.split(" ", 2);
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create(origin + parts[1]))
            .method(parts[0], HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    headers.forEach(builder::header);
    try {
      return http.send(builder.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(request, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  public int status(String request) {
    return status(request, "");
  }

  public int status(String request, String body) {
    return send(request, body).statusCode();
  }

  public JsonNode ok(String request) {
    return ok(request, "");
  }

  /** The JSON of a response that must be a success. */
  public JsonNode ok(String request, String body) {
    HttpResponse<String> response = send(request, body);
    if (response.statusCode() > 204) {
      throw new AssertionError(request + ": " + response.statusCode() + " " + response.body());
    }
    return response.body().isEmpty()
        ? MissingNode.getInstance()
        : AdminJson.read(response.body(), JsonNode.class);
  }

  /** Creates a token, and returns a client that uses it. */
  public ApiClient issue(String body) {
    return new ApiClient(http, origin, Map.of())
        .withToken(ok("POST /v1/tokens", body).path("token").asText());
  }
}
