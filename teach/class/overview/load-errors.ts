/** Code that does not load fails many tests with one error, so the pages show that error once. */
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { isLoadError } from '#teach/class/failure-words';
import type { SubmissionResult } from '#teach/class/results';

/** The whole message of each different error. Empty if the code loads. */
export function loadErrorsMarkup({ tests }: SubmissionResult): string {
  const messages = tests.flatMap(({ failure }) => (failure && isLoadError(failure) ? failure.message : []));
  return Array.from(new Set(messages), (message) => `<pre tabindex="0">${text(message)}</pre>`).join('');
}
