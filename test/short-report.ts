/** Vitest's usual report, without the lines for files that pass. Progress, failures and what tests print are shown. */
import { DefaultReporter, type TestModule } from 'vitest/node';

export class ShortReport extends DefaultReporter {
  protected override printTestModule(file: TestModule): void {
    // In a terminal, a run of a single file lists its tests.
    if (this.renderSucceed || file.state() === 'failed') super.printTestModule(file);
  }
}
