import { ChangeNotes, attempt } from '#harness/simulation/changes/change-notes';
import type { LineFields, MessageLines } from '#harness/trace/vocabulary';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

import { type ChangeListener, GIVEN_MODULES, notingCalls } from './given-modules';
import { RaftChanges } from './raft-changes';
import { brokenInvariant, stateBefore } from './raft-invariants';

/** Where the notes about a Raft node belong. */
interface NodeHome {
  readonly actor: string;
  region?: number | undefined;
}

/**
 * Also watches the given code and the Raft nodes: it records their changes and the `broken` notes, and remembers the
 * lines behind messages that are sent later.
 */
export class DatabaseChangeNotes extends ChangeNotes implements ChangeListener {
  private readonly homes = new WeakMap<RaftState, NodeHome>();
  /** The lines of messages by `messageKey`, because a host may send a copy of a message. */
  private readonly latestOrigins = new Map<string, LineFields>();
  private isBroken = false;

  override replaceModule(actor: string, name: string, exports: object): object {
    if (name.startsWith('#labs/')) return { __esModule: true, ...exports, ...notingCalls(exports, this, actor) };
    const replace = GIVEN_MODULES.get(name);
    if (replace === undefined) return exports;
    return Object.freeze({ __esModule: true, ...exports, ...replace(exports as never, this, actor) });
  }

  /** Returns the state that a new Raft node must use instead of `fresh`. */
  watchState(store: string, fresh: RaftState): RaftState {
    // The node belongs to the latest object of a scripted test, if that is on the same store.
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

  /** @param body a Raft message, an envelope or a piece of a snapshot that contains one, or any other message */
  override messageLines(actor: string, body: unknown): MessageLines {
    const running = this.runningLine();
    const origin = this.latestOrigins.size === 0 ? undefined : attempt(() => this.origin(actor, body as Message));
    if (origin === undefined) return running;
    return running.line === undefined ? origin : { ...origin, sentLine: running.line, sentBy: running.by };
  }

  private origin(actor: string, body: Message | { readonly message: Message }): LineFields | undefined {
    if ('message' in body) return this.origin(actor, body.message);
    return this.origins.get(body) ?? this.latestOrigins.get(messageKey(actor, body));
  }
}

/** The fields that a host keeps when it copies or merges messages. */
function messageKey(store: string, { msgType, to, index, reject }: Message): string {
  return `${store} ${msgType} ${to} ${index} ${reject}`;
}
