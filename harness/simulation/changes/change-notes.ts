import type { Trace } from '#harness/trace/trace';
import type { LineFields, MessageLines, NoteData, NoteKind } from '#harness/trace/vocabulary';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { RaftState } from '#kit/raft/state';
import { describeKey, describeRecord } from '#kit/store/describe-record';
import type { Message } from '#kit/wire/raft';

import { type ChangeListener, GIVEN_MODULES, notingCalls } from './given-modules';
import { RaftChanges } from './raft-changes';
import { brokenInvariant, stateBefore } from './raft-invariants';
import { watchMethods } from './watch';

/** The maximum length of the value in a note. */
const VALUE_LENGTH_MAX = 100;

/** The maximum numbers of stacks that are read before `linesFrom`, and in a whole run. Each takes about 0.1 ms. */
const STACKS_MAX = { atStart: 1_000, inRun: 6_000 };

/** What the notes need of the `Simulation`. */
interface Simulation {
  readonly trace: Trace;
  note<Kind extends NoteKind>(actor: string, kind: Kind, data: () => NoteData[Kind]): void;
  runningLine(): LineFields;
  firstLine(defined: (...args: never[]) => unknown): LineFields;
}

/** Where the notes about a Raft node belong. */
interface NodeHome {
  readonly actor: string;
  region?: number | undefined;
}

/**
 * Records the `change` and `broken` notes of a run, and remembers the lines behind messages and batches that are sent
 * or written later. No method throws or changes what the solution does.
 */
export class ChangeNotes implements ChangeListener {
  /** The actor of the latest object that a scripted test has created. A new Raft node of that store belongs to it. */
  subject = '';
  private readonly homes = new WeakMap<RaftState, NodeHome>();
  /** The lines that have queued a message or asked for a batch. */
  private readonly origins = new WeakMap<object, LineFields>();
  /** The lines of messages by `messageKey`, because a host may send a copy of a message. */
  private readonly latestOrigins = new Map<string, LineFields>();
  private isBroken = false;
  private changes = 0;
  private stacks = 0;
  /** Whether the last call of `mayReadStack` has returned false. */
  private isSkipping = false;

  /** @param linesFrom see `SimulationOptions.linesFrom` */
  constructor(
    private readonly simulation: Simulation,
    private readonly linesFrom: number,
  ) {}

  private get isAtEnd(): boolean {
    return this.simulation.trace.recorded - this.changes >= this.linesFrom;
  }

  /** Whether the run can afford to read the current stack. If so, counts it. */
  mayReadStack(): boolean {
    this.isSkipping = this.stacks >= (this.isAtEnd ? STACKS_MAX.inRun : STACKS_MAX.atStart);
    if (!this.isSkipping) this.stacks++;
    return !this.isSkipping;
  }

  /** The exports that the code of `actor` gets for a module of the given code, or that given code gets. */
  replaceModule(actor: string, name: string, exports: object): object {
    if (name.startsWith('#labs/')) return { __esModule: true, ...exports, ...notingCalls(exports, this, actor) };
    const replace = GIVEN_MODULES.get(name);
    if (replace === undefined) return exports;
    return Object.freeze({ __esModule: true, ...exports, ...replace(exports as never, this, actor) });
  }

  runningLine(): LineFields {
    return this.simulation.runningLine();
  }

  /**
   * Records a change, if a line of the solution is running. If the stack was not read, it records the change without a
   * line, so that nobody takes an earlier change for the last one.
   */
  change(actor: string, field: string, value: () => unknown, region?: number, lines = this.runningLine()): void {
    if (lines.line === undefined && !this.isSkipping) return;
    this.changes++;
    const text = attempt(() => String(value())) ?? 'an invalid value';
    const shown = text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX)}…` : text;
    this.simulation.note(actor, 'change', () => ({ field, value: shown, ...(region && { region }), ...lines }));
  }

  /** Returns a function that records a call of `called`, a function of the solution on `store`. */
  callNote(store: string, called: (...args: never[]) => unknown): () => void {
    let lines: LineFields | undefined;
    return () => {
      if (!this.isAtEnd) return;
      lines ??= this.simulation.firstLine(called);
      const last = this.simulation.trace.events().at(-1)?.actor;
      const actor = last?.startsWith(`${store}, `) === true ? last : store;
      if (lines.line !== undefined) this.change(actor, 'call', () => called.name, undefined, lines);
    };
  }

  /** Returns the state that a new Raft node must use instead of `fresh`. */
  watchState(store: string, fresh: RaftState): RaftState {
    const home: NodeHome = { actor: this.subject.startsWith(`${store}, `) ? this.subject : store };
    const { state } = new RaftChanges(fresh, {
      changed: (...changes) => {
        const lines = this.runningLine();
        for (const [field, value] of changes) this.change(home.actor, field, value, home.region, lines);
      },
      queued: (messages) => attempt(() => this.queued(store, messages as Message[])),
    });
    this.homes.set(state, home);
    return state;
  }

  /** Sets the region that the notes about a node name. */
  setRegion(state: RaftState, region: number | undefined): void {
    const home = this.homes.get(state);
    if (home !== undefined) home.region = region;
  }

  /** Makes a call of a Raft node, and records the run's first broken invariant. A call that throws is not checked. */
  checkAfter<Result>(state: RaftState, call: () => Result): Result {
    const before = this.isBroken ? undefined : attempt(() => stateBefore(state));
    const result = call();
    const broken = before && attempt(() => brokenInvariant(state, before));
    if (broken === undefined || this.isBroken) return result;
    this.isBroken = true;
    const { actor, region } = this.homes.get(state)!;
    this.simulation.note(actor, 'broken', () => ({ ...broken, ...(region && { region }) }));
    return result;
  }

  private queued(store: string, messages: readonly Message[]): void {
    let lines: LineFields | undefined;
    for (const message of messages) {
      if (typeof message !== 'object' || this.origins.has(message)) continue;
      lines ??= this.runningLine();
      this.origins.set(message, lines);
      this.latestOrigins.set(messageKey(store, message), lines);
    }
  }

  /**
   * The lines of a message that `actor` sends now.
   * @param body a Raft message, an envelope or a piece of a snapshot that contains one, or any other message
   */
  messageLines(actor: string, body: unknown): MessageLines {
    const running = this.runningLine();
    const origin = this.latestOrigins.size === 0 ? undefined : attempt(() => this.origin(actor, body as Message));
    if (origin === undefined) return running;
    return running.line === undefined ? origin : { ...origin, sentLine: running.line, sentBy: running.by };
  }

  private origin(actor: string, body: Message | { readonly message: Message }): LineFields | undefined {
    if ('message' in body) return this.origin(actor, body.message);
    return this.origins.get(body) ?? this.latestOrigins.get(messageKey(actor, body));
  }

  /**
   * Records the operations that are added to a batch.
   * @param asked the line that has asked the given code to write the batch
   */
  watchBatch(actor: string, batch: WriteBatch, asked?: LineFields): void {
    if (asked !== undefined) this.origins.set(batch, asked);
    watchMethods(batch, (_, added) => this.operations(actor, added));
  }

  /** The lines of a batch that is written now. */
  batchLines(batch: WriteBatch): LineFields {
    return this.origins.get(batch) ?? this.runningLine();
  }

  /** Records operations for a batch. Skips other values. */
  operations(actor: string, operations: readonly unknown[]): void {
    const lines = this.runningLine();
    for (const operation of operations as WriteOperation[]) {
      const field = attempt(() => describeKey(operation.cf, operation.key));
      if (field !== undefined) this.change(actor, field, () => describeEffect(operation, field), undefined, lines);
    }
  }
}

/** Describes what an operation does to its key, without the key. */
function describeEffect(operation: WriteOperation, key: string): string {
  if (operation.type === 'delete') return 'deleted';
  const record = describeRecord(operation.cf, operation.key, operation.value);
  const prefix = [`${key}: `, `${key}=`].find((each) => record.startsWith(each)) ?? '';
  return record.slice(prefix.length);
}

/** The fields that a host keeps when it copies or merges messages. */
function messageKey(store: string, { msgType, to, index, reject }: Message): string {
  return `${store} ${msgType} ${to} ${index} ${reject}`;
}

/** Returns `undefined` if `compute` throws. It reads values of the solution, which may be invalid. */
function attempt<Value>(compute: () => Value): Value | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
