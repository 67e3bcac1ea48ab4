import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';

import { type Call, ClientRun } from './client-run';
import type { KeysByRegion } from './keys-by-region';
import type { Program, Values } from './program';

/** A client after some answers. */
export interface ClientState {
  readonly id: number;
  readonly startTimestamp: bigint | undefined;
  /** The values that it has read. */
  readonly read: Values;
  /** The outcome that it knows; `undefined` before the end of its transaction. */
  readonly outcome: CommitOutcome | undefined;
  /** The calls that wait for an answer. */
  readonly calls: readonly Call[];
  readonly last: Answer | undefined;
  /** The next states: by call, then by response. */
  readonly children: ReadonlyMap<Call, Map<unknown, ClientState>>;
}

interface Answer {
  readonly before: ClientState;
  readonly call: Call;
  readonly response: unknown;
}

/**
 * The states that one client can be in. A client is a function of the answers that it got, so each history of answers
 * is run once, in however many states of the group it occurs.
 */
export class ClientStates {
  private count = 0;

  /** @param settled completes when all code waits for answers */
  constructor(
    private readonly program: Program,
    private readonly keys: KeysByRegion,
    private readonly settled: () => Promise<void>,
  ) {}

  first(): Promise<ClientState> {
    return this.run(undefined);
  }

  /** @param response equal responses are the same object */
  async after(before: ClientState, call: Call, response: unknown): Promise<ClientState> {
    const children = before.children.get(call)!;
    let next = children.get(response);
    if (next === undefined) children.set(response, (next = await this.run({ before, call, response })));
    return next;
  }

  private async run(last: Answer | undefined): Promise<ClientState> {
    const run = new ClientRun(this.program, this.keys);
    await this.settled();
    for (const { before, call, response } of historyOf(last)) {
      run.answer(before.calls.indexOf(call), response);
      await this.settled();
    }
    if (run.error !== undefined) throw run.error;
    const { startTimestamp, read, outcome, calls } = run;
    const children = new Map(calls.map((call) => [call, new Map<unknown, ClientState>()]));
    return (
      repeated(last, calls) ?? { id: ++this.count, startTimestamp, read, outcome, calls: [...calls], last, children }
    );
  }
}

function historyOf(last: Answer | undefined): Answer[] {
  const answers: Answer[] = [];
  for (let at = last; at !== undefined; at = at.before.last) answers.push(at);
  return answers.reverse();
}

/**
 * A client that meets a lock repeats its request later. Then it is in the state in which it sent the request for the
 * first time: it knows no more than before. Without this, a client that waits would have new states without end.
 */
function repeated(last: Answer | undefined, calls: readonly Call[]): ClientState | undefined {
  const requests = digestOf(calls);
  // Two calls for a timestamp are two different steps of a transaction.
  return requests === ''
    ? undefined
    : historyOf(last).find(({ before }) => digestOf(before.calls) === requests)?.before;
}

function digestOf(calls: readonly Call[]): string {
  return calls.map(({ digest }) => digest).join('');
}
