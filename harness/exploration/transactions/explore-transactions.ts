import type { MemTree } from '#kit/engines/mem-tree';

import { type Problem, checkStep } from './check-step';
import { type ClientState, ClientStates } from './client-states';
import { describeResults } from './describe-results';
import { type Explanation, type TransactionView, explain } from './explain-outcome';
import { FinalReader, idsOf } from './final-reader';
import { type Disturbances, type GroupState, GroupSteps, keyOf } from './group-steps';
import { KeysByRegion } from './keys-by-region';
import type { Program, Values } from './program';
import { RegionStates, type RunRequest } from './region-states';
import { type Step, printSteps } from './step';

export interface ExploreTransactionsOptions {
  readonly programs: readonly [Program, Program];
  /** The keys of each region, all in ascending order. */
  readonly keys: readonly (readonly string[])[];
  /** The value of each key before the transactions. */
  readonly before: Values;
  /** The initial data of each region. It holds the values of `before`, written at the timestamps 1 and 2. */
  readonly data: readonly MemTree[];
  readonly disturbances: Disturbances;
  readonly run: RunRequest;
  /** Resolves when the clients' code can make no more progress until one of their calls is answered. */
  readonly settled: () => Promise<void>;
  /** The exploration stops after this number of states. */
  readonly maxStates: number;
  /** The only path to follow, as `printSteps` names its steps. Default: all paths are explored. */
  readonly onlyPath?: readonly string[] | undefined;
}

export interface TransactionExploration {
  readonly states: number;
  /** Whether all states were explored. */
  readonly isComplete: boolean;
  /**
   * How many final states are explained by a serial order of the transactions, and how many by write skew. A state is
   * final if both clients know the outcome of their transactions.
   */
  readonly ends: Readonly<Record<Explanation, number>>;
  /** The first violation, and a shortest path to it. */
  readonly failure: (Problem & { readonly path: readonly Step[] }) | undefined;
}

/** The logical counter of the first timestamp that a client gets. The initial data uses the earlier ones. */
const FIRST_TIMESTAMP = 3;

interface Found {
  readonly state: GroupState;
  readonly from: Found | undefined;
  readonly step: Step | undefined;
}

/**
 * Explores every interleaving of the steps of two transactions. A step is one request to a region, or to the scheduler
 * for a timestamp.
 *
 * A crashed client looks like a slow one to everybody else, so a crash is not a separate step. Instead, in every state
 * a final reader checks the data as if both clients had crashed there.
 *
 * A state consists of the answers that the clients got, and of the data on the disks. The search is breadth-first, so a
 * failure has a shortest path.
 */
export async function exploreTransactions(options: ExploreTransactionsOptions): Promise<TransactionExploration> {
  const search = new TransactionSearch(options);
  await search.run();
  return search.result();
}

class TransactionSearch {
  private readonly clients: readonly ClientStates[];
  private readonly regions: RegionStates;
  private readonly reader: FinalReader;
  private readonly found: Found[] = [];
  private readonly seen = new Set<string>();
  /** Caches the results of the final check, keyed by the states of the clients and regions. */
  private readonly explanations = new Map<string, Explanation | Problem>();
  private readonly ends = { 'serial order': 0, 'write skew': 0 };
  private failure: TransactionExploration['failure'];
  private hitLimit = false;

  constructor(private readonly options: ExploreTransactionsOptions) {
    const { programs, run, settled } = options;
    const keys = new KeysByRegion(options.keys);
    this.clients = programs.map((program) => new ClientStates(program, keys, settled));
    this.regions = new RegionStates(run);
    this.reader = new FinalReader(
      new ClientStates({ name: 'reads all keys', writes: () => ({}) }, keys, settled),
      this.regions,
    );
  }

  async run(): Promise<void> {
    const steps = new GroupSteps(this.clients, this.regions, this.options.disturbances);
    await this.add({ state: await this.first(), from: undefined, step: undefined });
    // `found` is the queue of the search: it grows during the loop.
    for (let i = 0; i < this.found.length && !this.isOver; i++) await this.expand(this.found[i]!, steps);
  }

  private get isOver(): boolean {
    return this.failure !== undefined || this.hitLimit;
  }

  private async expand(from: Found, steps: GroupSteps): Promise<void> {
    for await (const { step, after } of steps.from(from.state)) {
      const found = { state: after, from, step };
      if (this.mayFollow(found)) await this.add(found);
      if (this.isOver) return;
    }
  }

  private mayFollow(found: Found): boolean {
    const { onlyPath } = this.options;
    return onlyPath === undefined || printSteps(pathTo(found)).every((step, i) => step === onlyPath[i]);
  }

  private async first(): Promise<GroupState> {
    const clients = await Promise.all(this.clients.map((client) => client.first()));
    const regions = this.options.data.map((data) => this.regions.of(data));
    return { clients, regions, next: FIRST_TIMESTAMP, hasExpired: false, copy: undefined };
  }

  private async add(found: Found): Promise<void> {
    const key = keyOf(found.state);
    if (this.seen.has(key)) return;
    this.hitLimit = this.found.length >= this.options.maxStates;
    if (this.hitLimit) return;
    this.seen.add(key);
    this.found.push(found);
    const problem = found.step && checkStep(found.step, found.state.hasExpired);
    if (problem === undefined) await this.checkEnd(found);
    else this.failure = { ...problem, path: pathTo(found) };
  }

  /** Assumes that both clients crash in this state, and checks what a third client then reads from all keys. */
  private async checkEnd(found: Found): Promise<void> {
    const reading = await this.reader.read(found.state.regions);
    const results = 'problem' in reading ? reading.problem : this.explain(found.state, reading.values);
    if (typeof results === 'object')
      this.failure = { ...results, path: [...pathTo(found), ...crashesIn(found.state), ...reading.steps] };
    else if (found.state.clients.every(({ outcome }) => outcome !== undefined)) this.ends[results]++;
  }

  private explain({ clients, regions }: GroupState, after: Values): Explanation | Problem {
    const key = idsOf([...clients, ...regions]);
    let explanation = this.explanations.get(key);
    if (explanation === undefined) this.explanations.set(key, (explanation = this.explainNew(clients, after)));
    return explanation;
  }

  private explainNew(clients: readonly ClientState[], after: Values): Explanation | Problem {
    const { programs, before } = this.options;
    const viewOf = (i: 0 | 1): TransactionView => ({ ...clients[i]!, program: programs[i] });
    const views = [viewOf(0), viewOf(1)] as const;
    return (
      explain(before, views, after) ?? {
        property: 'snapshot isolation',
        message: describeResults(before, views, after),
        unsafe: true,
      }
    );
  }

  result(): TransactionExploration {
    const { failure, ends, hitLimit } = this;
    return { states: this.found.length, isComplete: failure === undefined && !hitLimit, ends, failure };
  }
}

function pathTo(found: Found): Step[] {
  const path: Step[] = [];
  for (let at: Found | undefined = found; at?.step !== undefined; at = at.from) path.push(at.step);
  return path.reverse();
}

/** A crash step for each client that has started and not finished. */
function crashesIn({ clients }: GroupState): Step[] {
  return clients.flatMap(({ startTimestamp, calls }, i) =>
    startTimestamp === undefined || calls.length === 0 ? [] : [{ kind: 'crash', actor: `client ${i + 1}` } as const],
  );
}
