package dev.staffetta.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdminConsolePortTest {
  @Test
  void onlyPort10080IsReplacedInTheConsoleUrl() {
    assertThat(AdminConsolePort.url("http://127.0.0.1:10080")).isEqualTo("http://127.0.0.1:10082");
    assertThat(AdminConsolePort.url("http://127.0.0.1:20080")).isEqualTo("http://127.0.0.1:20080");
  }
}
