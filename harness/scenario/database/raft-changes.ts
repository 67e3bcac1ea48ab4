import { describeHardState } from '#harness/trace/describe-ready';
import { describeLog, describeReads } from '#harness/trace/describe-state';
import { describeConfState } from '#kit/raft/conf-state';
import type { LogState, Progress, RaftState } from '#kit/raft/state';

import { watchFields, watchMethods, watchedCopy } from '#harness/simulation/changes/watch';

/** `value` describes the new value. It may throw, because the solution may have stored anything. */
type Change = readonly [field: string, value: () => unknown];

export interface RaftListener {
  /** The running line has made these changes. */
  changed(...changes: readonly Change[]): void;
  /** These values were put into `state.messages`. Some may have been there before. */
  queued(messages: readonly unknown[]): void;
}

type Described<Fields> = { readonly [Name in keyof Fields]?: readonly [field: string, value: (of: Fields) => unknown] };

/** The name and the text of each field in a `change` note. The other fields have no notes. */
const STATE: Described<RaftState> = {
  term: ['term', ({ term }) => term],
  vote: ['vote', ({ vote }) => vote],
  role: ['role', ({ role }) => role],
  leader: ['leader', ({ leader }) => leader],
  members: ['members', ({ members }) => members.join(', ')],
  confState: ['configuration', ({ confState }) => describeConfState(confState)],
  log: ['log', ({ log }) => describeLog(log)],
  votes: ['votes', ({ votes }) => [...votes].map(([id, yes]) => `${yes ? 'yes' : 'no'} from ${id}`).join(', ')],
  progress: ['progress', ({ progress }) => [...progress.keys()].join(', ')],
  electionElapsed: ['timer', ({ electionElapsed }) => electionElapsed],
  electionTimeout: ['timeout', ({ electionTimeout }) => electionTimeout],
  heartbeatElapsed: ['heartbeat timer', ({ heartbeatElapsed }) => heartbeatElapsed],
  persisted: ['persisted', ({ persisted }) => describeHardState(persisted)],
  pendingSnapshot: ['snapshot', ({ pendingSnapshot }) => pendingSnapshot?.metadata?.index ?? ''],
  transferTarget: ['transfer', ({ transferTarget }) => transferTarget],
  transferElapsed: ['transfer timer', ({ transferElapsed }) => transferElapsed],
  pendingConfIndex: ['pendingConfIndex', ({ pendingConfIndex }) => pendingConfIndex],
  preVoteRound: ['pre-vote round', ({ preVoteRound }) => preVoteRound],
  preVotes: ['pre-votes', ({ preVotes }) => [...preVotes].join(', ')],
  reads: ['reads', ({ reads }) => describeReads(reads)],
};

const LOG: Described<LogState> = {
  snapshotIndex: ['log', ({ snapshotIndex }) => `snapshotIndex ${snapshotIndex}`],
  snapshotTerm: ['log', ({ snapshotTerm }) => `snapshotTerm ${snapshotTerm}`],
  entries: ['log', describeLog],
  committed: ['commit', ({ committed }) => committed],
  applied: ['applied', ({ applied }) => applied],
  stable: ['stable', ({ stable }) => stable],
};

const PROGRESS: Described<Progress> = {
  match: ['match', ({ match }) => match],
  next: ['next', ({ next }) => next],
  probing: ['state', ({ probing }) => (probing ? 'probing' : 'pipelining')],
  inflight: ['inflight', ({ inflight }) => inflight.join(' ')],
  active: ['active', ({ active }) => active],
};

/** These counters grow at every tick. Only their resets are reported. */
const COUNTERS: ReadonlySet<string> = new Set(['electionElapsed', 'heartbeatElapsed', 'transferElapsed']);

const LEASE: ReadonlySet<string> = new Set(['promisedAt', 'roundBeganAt', 'leaseEndsAt', 'hasTransferred']);

/** Reports the changes of one Raft node's state. */
export class RaftChanges {
  /** The node uses this copy of its new state. */
  readonly state: RaftState;
  /** The last reported `Progress` of each member. */
  private readonly progress = new Map<number, Progress>();

  constructor(
    fresh: RaftState,
    private readonly listener: RaftListener,
  ) {
    fresh.log = watchedCopy(fresh.log, (name) => this.logAssigned(name));
    this.state = watchedCopy(fresh, (name, value) => {
      this.follow(name as keyof RaftState);
      if (name === 'messages') listener.queued(Array.isArray(value) ? value : []);
      else if (value === 0 || !COUNTERS.has(name)) this.report(STATE, this.state, name);
    });
    for (const name of Object.keys(fresh)) this.follow(name as keyof RaftState);
  }

  /** Watches the inside of the value that a field has now. */
  private follow(name: keyof RaftState): void {
    const { state } = this;
    const value = state[name];
    // A collection can outlive its place in the state, as `messages` does in a `Ready`.
    const changed = (): void => {
      if (state[name] === value) this.report(STATE, state, name);
    };
    if (name === 'messages') watchMethods(value, (_, added) => state[name] === value && this.listener.queued(added));
    else if (name === 'log') this.followLog();
    else if (name === 'progress') this.followProgress();
    else if (name === 'reads') this.followReads();
    else watchMethods(value, changed);
  }

  private followLog(): void {
    watchFields(this.state.log, (name) => this.logAssigned(name));
    this.followArray(this.state.log, 'entries', () => this.report(LOG, this.state.log, 'entries'));
  }

  private logAssigned(name: string): void {
    if (name === 'entries') this.followLog();
    this.report(LOG, this.state.log, name);
  }

  private followProgress(): void {
    const { progress } = this.state;
    if (!(progress instanceof Map)) return;
    const followMembers = (): void => Map.prototype.forEach.call(progress, (each, id) => this.followMember(id, each));
    followMembers();
    watchMethods(progress, (method) => {
      if (method === 'set') followMembers();
      else this.report(STATE, this.state, 'progress');
    });
  }

  /** Reports all fields of a new `Progress`, and then its changes. */
  private followMember(id: number, progress: Progress): void {
    if (this.progress.get(id) === progress) return;
    this.progress.set(id, progress);
    const report = (...names: string[]): void =>
      this.listener.changed(...names.flatMap((name) => describe(PROGRESS, progress, name, `progress ${id} `)));
    const assigned = (...names: string[]): void => {
      if (names.includes('inflight')) this.followArray(progress, 'inflight', () => report('inflight'));
      report(...names);
    };
    watchFields(progress, (name) => assigned(name), Object.keys(PROGRESS));
    assigned(...Object.keys(PROGRESS));
  }

  private followReads(): void {
    const { reads } = this.state;
    const report = (): void => this.report(STATE, this.state, 'reads');
    watchFields(reads, (name, value) => {
      watchMethods(value, report);
      if (LEASE.has(name)) this.listener.changed(['lease', () => `${name} ${String(value)}`]);
      else report();
    });
    for (const value of Object.values(reads ?? {})) watchMethods(value, report);
  }

  private followArray<Owner>(owner: Owner, name: keyof Owner, changed: () => void): void {
    const array = owner?.[name];
    watchMethods(array, () => owner[name] === array && changed());
  }

  private report<Fields>(described: Described<Fields>, fields: Fields, name: string): void {
    for (const change of describe(described, fields, name)) this.listener.changed(change);
  }
}

/** The change of the field `name`; none if that field has no notes. */
function describe<Fields>(described: Described<Fields>, fields: Fields, name: string, prefix = ''): Change[] {
  const [field, value] = described[name as keyof Fields] ?? [];
  return value === undefined ? [] : [[`${prefix}${field}`, () => value(fields)]];
}
