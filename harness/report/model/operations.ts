import type { FailureReport } from '#harness/report/report-data';
import type { CallEnd } from '#harness/trace/vocabulary';

/** An operation of a client, from its invocation to its return, as the client observed it. */
export interface ObservedOperation {
  readonly actor: string;
  readonly number: number;
  readonly what: string;
  readonly invokedIndex: number;
  readonly invokedAt: number;
  /** The index of the `return` event; `undefined` if the operation was in flight when the run ended. */
  readonly returnedIndex: number | undefined;
  readonly returnedAt: number;
  readonly outcome: CallEnd | 'open';
  readonly result: string;
  /** Whether the checker found that no order of the operations explains this result. */
  readonly illegal: boolean;
}

/** The client operations of a run, in the order of their invocations. */
export function operationsOf({
  events,
  illegalOperations = [],
}: Pick<FailureReport, 'events'> & Partial<Pick<FailureReport, 'illegalOperations'>>): ObservedOperation[] {
  const operations = new Map<string, ObservedOperation>();
  const illegal = new Set(illegalOperations.map(({ actor, operation }) => operationKey(actor, operation)));
  const endOfRun = events.at(-1)?.at ?? 0;
  events.forEach(({ at, actor, kind, data }, index) => {
    if (kind !== 'invoke' && kind !== 'return') return;
    const name = operationKey(actor, data.operation);
    const open = operations.get(name);
    if (kind === 'invoke') {
      operations.set(name, {
        actor,
        number: data.operation,
        what: data.what,
        invokedIndex: index,
        invokedAt: at,
        returnedIndex: undefined,
        returnedAt: endOfRun,
        outcome: 'open',
        result: '',
        illegal: illegal.has(name),
      });
    } else if (open !== undefined) {
      const { outcome, result = '' } = data;
      operations.set(name, { ...open, returnedIndex: index, returnedAt: at, outcome, result });
    }
  });
  return [...operations.values()];
}

/** Identifies an operation of the run: `client 2 #7`. */
export function operationKey(actor: string, operation: number): string {
  return `${actor} #${operation}`;
}

/** Describes an operation: `get x → 1`, `put x=2 → ok`, or `put x=2 …` while it is in flight. */
export function describeOperation({
  what,
  outcome,
  result,
}: Pick<ObservedOperation, 'what' | 'outcome' | 'result'>): string {
  switch (outcome) {
    case 'answered':
      return `${what} → ${result === '' ? 'ok' : result}`;
    case 'refused':
    case 'unknown':
      return `${what} → ${outcome}${result === '' ? '' : `: ${result}`}`;
    case 'open':
      return `${what} …`;
  }
}
