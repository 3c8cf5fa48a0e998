package dev.staffetta.admin.account;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.model.Refusal;
import org.junit.jupiter.api.Test;

class UploadBudgetTest {
  @Test
  void oneDomainCannotTakeTheWholeBudget() {
    UploadBudget budget = new UploadBudget(10, 15);
    budget.reserve("a", 10);
    assertThatThrownBy(() -> budget.reserve("a", 1)).isInstanceOf(Refusal.class);
    budget.reserve("b", 5);
    assertThatThrownBy(() -> budget.reserve("c", 1)).isInstanceOf(Refusal.class);
    budget.release("a", 10);
    budget.reserve("c", 10);
  }
}
