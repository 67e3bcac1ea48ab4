/**
 * One peer takes random steps: it proposes, commits, follows a new leader or becomes leader. The model, in `decide` and
 * `expectAnswer`, is the rule of docs/lab2b.md#callbacks. A proposal waits until an entry is applied that has its index
 * or a later term. If that is its own entry, the command is done. Otherwise it is stale.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import { type Purpose, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import { assert } from '#kit/assert';
import { makeEntry } from '#kit/raft/message';
import { encodeCommand } from '#kit/store/command';
import type { Entry } from '#kit/wire/raft';
import { putOperation, readRequest, writeRequest } from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';

const STEP = purpose('proposals: step');
const HOW = purpose('proposals: how');
const HANDLE = purpose('proposals: handle');

const STEPS = 120;
const STEP_WEIGHTS = { propose: 3, commitAny: 1, commitFew: 1, followNewLog: 1, followOldLog: 1, lead: 1 };

interface Proposed {
  readonly index: number;
  readonly term: number;
  readonly callback: FakeCallback;
  /** The applied entry that determines the command's outcome; `undefined` while the command is pending. */
  decidedBy: Entry | undefined;
}

/**
 * Runs random steps, and checks after each round of readies that every command has exactly the answer that the model
 * gives. At the end, all commands must be answered.
 */
export async function answerLikeTheModel(context: ScenarioContext): Promise<void> {
  const run = new RandomProposals(context, await ScriptedStore.start(context));
  for (const step of context.inputs.steps('random steps', STEPS)) await run.step(step + 1);
  await run.finish();
}

class RandomProposals {
  private readonly peer = new FakePeer(1);
  private readonly proposed: Proposed[] = [];
  /** The logs that other stores may still have. */
  private readonly oldLogs: (readonly Entry[])[] = [];
  private applied = 0;

  constructor(
    private readonly context: ScenarioContext,
    private readonly store: ScriptedStore,
  ) {}

  async step(number: number): Promise<void> {
    const { raft } = this.peer;
    const draw = (what: Purpose, bound: number): number =>
      this.context.simulation.choices.choose(what, number, 0, bound);
    const { commit } = raft.hardState;
    const how = (bound: number): number => draw(HOW, bound);
    const uncommitted = raft.entries.length - commit;
    const steps = {
      propose: () => this.propose({ isRead: how(3) === 0 }),
      commitAny: () => raft.commit(commit + how(uncommitted + 1)),
      commitFew: () => raft.commit(commit + how(Math.min(2, uncommitted) + 1)),
      followNewLog: () => this.follow(this.newEntries(commit + 1 + how(uncommitted + 1))),
      followOldLog: () => this.follow(this.oldEntries(how)),
      lead: () => raft.lead(raft.term + 1),
    };
    steps[chooseWeighted(STEP_WEIGHTS, (bound) => draw(STEP, bound))]();
    if (draw(HANDLE, 2) === 0) await this.handle();
  }

  async finish(): Promise<void> {
    this.peer.raft.lead(this.peer.raft.term + 1);
    this.peer.raft.commit();
    await this.handle();
    assert(
      this.proposed.every(({ decidedBy }) => decidedBy !== undefined),
      'an entry of the last term is applied, but a proposal is not decided',
    );
  }

  private propose({ isRead }: { readonly isRead: boolean }): void {
    const { role, term, entries } = this.peer.raft;
    const place = `entry ${entries.length + 1} of term ${term}`;
    const command = isRead ? readRequest() : writeRequest(putOperation(place, 'proposed here'));
    const callback = this.store.propose(
      this.peer,
      command,
      `The ${isRead ? 'read' : 'put'} that was proposed as ${place}`,
    );
    if (role !== 'leader') return void callback.expectNotLeader('this peer is not the leader');
    // A read may share the last entry if that entry has not been persisted or sent yet.
    this.proposed.push({ index: this.peer.raft.entries.length, term, callback, decidedBy: undefined });
  }

  /** Follows a new leader whose log has `entries` after the committed ones. */
  private follow(entries: readonly Entry[]): void {
    const { raft } = this.peer;
    this.oldLogs.push([...raft.entries]);
    raft.follow(this.peer.on(2 + (raft.term % 2)), raft.term + 1, entries);
  }

  private newEntries(from: number): Entry[] {
    const term = this.peer.raft.term + 1;
    return [
      makeEntry(term, from),
      makeEntry(term, from + 1, encodeCommand(writeRequest(putOperation(`${from + 1}@${term}`, 'of another leader')))),
    ];
  }

  /**
   * Chooses entries that were overwritten on this peer, but that another store still has and can commit as leader
   * (figure 8 of the Raft paper).
   */
  private oldEntries(how: (bound: number) => number): readonly Entry[] {
    const { entries, hardState } = this.peer.raft;
    const { commit } = hardState;
    const possible = this.oldLogs.filter(
      (log) => log.length > commit && (commit === 0 || log[commit - 1]!.term === entries[commit - 1]!.term),
    );
    return possible.length === 0 ? [] : possible[how(possible.length)]!.slice(commit);
  }

  private async handle(): Promise<void> {
    const { raft } = this.peer;
    await this.store.handle(this.peer);
    for (const entry of raft.entries.slice(this.applied, raft.hardState.commit)) this.decide(entry);
    this.applied = raft.hardState.commit;
    for (const one of this.proposed) this.expectAnswer(one);
  }

  private decide(entry: Entry): void {
    for (const one of this.proposed)
      if (one.decidedBy === undefined && (one.index === entry.index || one.term < entry.term)) one.decidedBy = entry;
  }

  private expectAnswer({ index, term, callback, decidedBy }: Proposed): void {
    if (decidedBy === undefined)
      return callback.expectNothingYet(`the entries up to ${this.applied} are applied, and none of them decides it`);
    const why = `entry ${decidedBy.index} of term ${decidedBy.term} was applied`;
    if (decidedBy.index === index && decidedBy.term === term) return callback.expectDone(why);
    callback.expectStale(why);
  }
}
