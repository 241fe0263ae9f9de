/** Vitest's usual report, without the lines for what passes. Progress, failures and what tests print are shown. */
import { DefaultReporter, type TestCase, type TestModule, type TestModuleState } from 'vitest/node';

export class ShortReport extends DefaultReporter {
  protected override printTestModule(file: TestModule): void {
    // In a terminal, a run of a single file lists its tests.
    if (this.renderSucceed || file.state() === 'failed') super.printTestModule(file);
  }

  protected override printTestCase(fileState: TestModuleState, test: TestCase): void {
    if (this.renderSucceed || test.result().state === 'failed') super.printTestCase(fileState, test);
  }
}
