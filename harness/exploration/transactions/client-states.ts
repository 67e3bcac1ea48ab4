import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';

import { type Call, ClientRun } from './client-run';
import type { KeysByRegion } from './keys-by-region';
import type { Program, Values } from './program';

/** The state of a client after a sequence of answers. */
export interface ClientState {
  readonly id: number;
  readonly startTimestamp: bigint | undefined;
  /** The values that the client has read. */
  readonly read: Values;
  /** The outcome that the client knows; `undefined` until its transaction ends. */
  readonly outcome: CommitOutcome | undefined;
  /** The calls that wait for an answer. */
  readonly calls: readonly Call[];
  readonly last: Answer | undefined;
  /** The cached successor states, keyed first by the call that is answered, and then by the response. */
  readonly children: ReadonlyMap<Call, Map<unknown, ClientState>>;
}

interface Answer {
  readonly before: ClientState;
  readonly call: Call;
  readonly response: unknown;
}

/**
 * Computes and caches the states of one client. A client is a function of the answers that it got, so each sequence of
 * answers runs once, even if it occurs in many states of the group.
 */
export class ClientStates {
  private count = 0;

  /** @param settled resolves when the client's code can make no more progress until one of its calls is answered */
  constructor(
    private readonly program: Program,
    private readonly keys: KeysByRegion,
    private readonly settled: () => Promise<void>,
  ) {}

  first(): Promise<ClientState> {
    return this.run(undefined);
  }

  /** The client's state after `call` gets `response`. Equal responses must be the same object. */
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
 * Detects a retry, and returns the client's state at the first attempt. A client that meets a lock retries its request
 * later, and has learned nothing in between. Reusing the earlier state keeps a waiting client from creating new states
 * forever.
 */
function repeated(last: Answer | undefined, calls: readonly Call[]): ClientState | undefined {
  const requests = digestOf(calls);
  // A call for a timestamp is never a retry: two such calls are different steps of a transaction.
  return requests === ''
    ? undefined
    : historyOf(last).find(({ before }) => digestOf(before.calls) === requests)?.before;
}

function digestOf(calls: readonly Call[]): string {
  return calls.map(({ digest }) => digest).join('');
}
