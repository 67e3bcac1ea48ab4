/** The failure of a case, without the places and the advice that a report gives. */
import { recordOf } from '#grader/catalogue/properties';
import type { FailingPart } from '#harness/report/failing-part';
import { reportEvents, withoutIdle } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import type { FailedRun } from '#harness/report/story/failed-run';

import type { Case } from './find-cases';

export function failedRun({ failure }: Case, { events, isScripted, names }: FailingPart = failure.part): FailedRun {
  const { verdict, property, message, faults, operations = [], anomaly, subject } = failure;
  return {
    verdict,
    property,
    topic: recordOf(property).topic,
    message: withoutPlaces(message),
    events: isScripted ? withoutIdle(reportEvents(events)) : reportEvents(events),
    faults: isScripted ? [] : faults.map((fault) => reportFault(fault, names)),
    illegalOperations: operations,
    anomaly,
    subject,
  };
}

/** The line of a message that introduces the records on the disk. */
export const RECORDS = /^(?:.*\. )?((?:Before, the|The) region (?:had|has)\b[^.]*:.*)$/m;

/** If the message lists everything that the last step depends on, the story has no earlier steps. */
export function isSelfContained(message: string): boolean {
  return RECORDS.test(message) || /\bThe input:$/m.test(message);
}

/** A message ends before the line that introduces a stack, because that line says what is wrong with the code. */
export function withoutPlaces(message: string): string {
  const lines = message.split('\n');
  const stack = lines.findIndex((line) => /^\s+at .*\.ts:\d+/.test(line));
  const kept = stack < 0 ? lines : lines.slice(0, Math.max(1, stack - 1));
  return kept
    .join('\n')
    .replaceAll('an error without a name', 'an error')
    .replace(/(?<=\.) [^.\n]*:$/, '')
    .replace(/(?:, )?[^,\n]*\.ts:\d+.*/g, '.');
}
