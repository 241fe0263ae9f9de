/** For tests that provoke a warning of the library on their way to something else. */
import { onTestFinished, vi } from 'vitest';

/** Keeps warnings out of the report until the test ends. */
export function catchWarnings(): void {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
}
