import { RunFailed } from '#harness/verdict/verdict';

/** The failure that a check reports, or `undefined` if it passes. Other errors are thrown. */
export function failureOf(check: () => void): RunFailed['failure'] | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof RunFailed) return error.failure;
    throw error;
  }
}
