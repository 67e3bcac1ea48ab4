import type { FailureReport } from '#harness/report/report-data';

/** The sentence that a failure begins with if an earlier part fails too. Empty if none does. */
export function earlierTestNotice({ earlier }: Pick<FailureReport, 'earlier'>): string[] {
  if (earlier === undefined) return [];
  const [part, name] = earlier.testId.split('/');
  return [
    earlier.isCause
      ? `The cause is in ${part}, whose test ${name} fails too.`
      : `This run uses your ${part}, which fails its own test ${name}. Correct that first.`,
  ];
}
