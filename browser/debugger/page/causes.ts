import type { StepEvent } from '#cli/debug/messages';
import { isClientActor } from '#harness/report/model/event-data';
import type { ClientOperation } from '#harness/scenario/verdict';

import { type Mark, causeAt } from './mark';
import { standstill } from './standstill';

/**
 * Finds the steps in which the solution's bug probably took effect. They come before the step at which the failure is
 * detected.
 * @param trace the trace up to the end of the run
 * @param operations the client calls that violate the checked property
 */
export function causesOf(trace: readonly StepEvent[], operations: readonly ClientOperation[]): readonly Mark[] {
  const end = trace.at(-1)!;
  if (end.data['property'] === 'liveness') return standstill(trace);
  // An answer is certainly wrong only if its call is the only one that violates the property. If several calls
  // contradict each other, any of them can be the wrong one. Under snapshot isolation nothing is certain either: a
  // transaction gets many answers, and only its last one is seen here.
  const isProven = operations.length === 1 && end.data['property'] !== 'snapshot isolation';
  const answers = isProven ? 'sends an answer that cannot be right' : 'answers a call of the counterexample';
  const ofCalls = operations.flatMap(({ actor, operation }) => {
    const index = trace.findLastIndex(
      (event) => event.kind === 'return' && event.actor === actor && event.data['operation'] === operation,
    );
    return index === -1 ? [] : originOf(trace, index, answers);
  });
  const marks = ofCalls.length > 0 ? ofCalls : originOf(trace, trace.length - 1);
  const write = lastWriteOfState(trace);
  if (write !== undefined && !marks.some(({ step, actor }) => step === write.step && actor === write.actor))
    marks.push(write);
  return marks.sort((left, right) => left.step - right.step);
}

/**
 * If a store sent a message before persisting its state, marks the sender's last write of that state (its term, its
 * vote and the end of its log).
 */
function lastWriteOfState(trace: readonly StepEvent[]): Mark | undefined {
  const attempt = trace.findLast(({ kind }) => kind === 'attempt');
  if (attempt === undefined || trace.at(-1)!.data['property'] !== 'persisted before sent') return undefined;
  const region = attempt.data['region'] ?? 1;
  const record = `put ${region === 1 ? '' : `region ${region}: `}hard state`;
  const operationsOf = ({ data }: StepEvent): readonly string[] => String(data['operations'] ?? '').split('; ');
  const isOfState = (operation: string): boolean => operation.startsWith(record);
  const write = trace.findLast(
    (event) => event.kind === 'write' && event.actor === attempt.actor && operationsOf(event).some(isOfState),
  );
  return write && causeAt(write, `makes the last write of this state: ${operationsOf(write).find(isOfState)}`);
}

/** Traces an event back to its origin: the step that sent the message, or started the write. */
function originOf(trace: readonly StepEvent[], index: number, answers?: string): Mark[] {
  const { step } = trace[index]!;
  for (let i = index; i >= 0 && trace[i]!.step === step; i--) {
    const { kind, actor, data } = trace[i]!;
    if (kind !== 'receive' && kind !== 'written') continue;
    const begin = trace.findLast(
      (event) =>
        event.step < step &&
        (kind === 'receive'
          ? event.kind === 'send' && event.data['message'] === data['message']
          : event.kind === 'write' && event.actor === actor && event.data['number'] === data['number']),
    );
    if (begin === undefined) return [];
    const what = kind === 'written' ? String(begin.data['operations'] ?? '') : describeSent(begin);
    if (kind === 'written') return [causeAt(begin, `makes the write with which the run ends: ${what}`)];
    const sends = causeAt(begin, `${answers ?? 'sends the message with which the run ends'}: ${what}`);
    if (isClientActor(actor)) return [sends];
    const handles = causeAt(trace[i]!, `handles the message with which the run ends: ${what}`);
    return isCorrect(begin, trace.at(-1)!) ? [handles] : [sends, handles];
  }
  return [];
}

/**
 * Describes a sent message: `vote request of store 3 to store 1, term 2: log ends at 6@1`. The summary of a Raft
 * message begins with the ids of its nodes.
 */
function describeSent({ actor, data: { to, type, summary } }: StepEvent): string {
  const text = String(summary ?? type ?? '');
  const [, name, more] = /^([a-z -]+) \d+→\d+(.*)$/.exec(text) ?? [];
  if (name === undefined) return text;
  return `${name}${name.endsWith('vote') ? ' request' : ''} of ${actor} to ${to}${more!.replace(' term', ', term')}`;
}

/**
 * Whether a message can be ruled out as the cause of the failure. A client's message can, because clients have no bugs.
 * Any message can if the failure is that a store sent something before persisting its state, because that bug does not
 * depend on which message the store had received.
 */
function isCorrect({ actor }: StepEvent, end: StepEvent): boolean {
  return isClientActor(actor) || end.data['property'] === 'persisted before sent';
}
