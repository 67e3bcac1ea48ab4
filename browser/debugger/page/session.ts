import type {
  DebuggedRun,
  ElectedRole,
  Explained,
  Goal,
  Moment,
  Offer,
  Opened,
  PendingEvent,
  Saved,
  SavedForm,
  StoreState,
} from '#cli/debug/messages';
import type { Decision, DecisionAt } from '#harness/simulation/decisions/decision';

import type { Branch } from './branch';
import { type WorkerConnection, Refused } from './connection';
import { Moments, stepBefore } from './moments';
import { Searcher } from './searcher';
import { firstAfter, milliseconds } from './trace-steps';

/** A pending event or a store, by its id or name. */
export type Choice = { readonly kind: 'event' | 'store'; readonly id: string };

/**
 * The maximum number of queued moves (user actions). Further moves are dropped, so that an auto-repeating key stops as
 * soon as it is released.
 */
const WAITING_MAX = 2;

export interface SessionView {
  /** The branch, the position or the selection has changed. */
  changed(): void;
  /** A move has begun or ended, or a search has made progress. */
  progressed(): void;
  say(message: string): void;
}

/** What is needed to rebuild the branches, and the position, after the page was reloaded. */
export interface KeptBranches {
  readonly branches: readonly Pick<Branch, 'name' | 'from' | 'decisions' | 'steps' | 'isSaved'>[];
  readonly current: string;
  readonly step: number;
}

/**
 * The user's position in the debugger: a branch, a step and a selection. Every move (a user action that changes the
 * position, such as stepping or injecting a fault) is a request to the worker.
 */
export class PageSession {
  branches: readonly Branch[] = [];
  branch!: Branch;
  moment!: Moment;
  chosen: Choice | undefined;
  /** See `DebuggedRun`. */
  actor: NonNullable<DebuggedRun['actor']> = 'store';
  /** See `Opened`. */
  firstStep = 0;
  readonly searcher: Searcher;
  private readonly moments: Moments;
  private waiting = 0;
  private work: Promise<void> = Promise.resolve();

  constructor(
    private readonly connection: WorkerConnection,
    private readonly view: SessionView,
  ) {
    this.moments = new Moments(connection);
    this.searcher = new Searcher(connection, () => view.progressed());
  }

  /**
   * Opens a run by replaying it.
   * @param begin chooses the step that is shown first
   */
  async open(run: DebuggedRun, begin: (opened: Opened, explained: Explained | undefined) => number): Promise<void> {
    this.actor = run.actor ?? 'store';
    const opened = await this.connection.ask({ kind: 'open', run });
    const { decisions, end, trace, steps } = opened;
    this.firstStep = opened.firstStep;
    this.branch = { name: 'The run as it was', decisions, trace, steps, end };
    this.branches = [this.branch];
    await this.explain(this.branch);
    await this.show(this.branch, Math.max(this.firstStep, begin(opened, this.branch.explained)));
  }

  get kept(): KeptBranches {
    const branches = this.branches
      .slice(1)
      .map(({ name, from, decisions, steps, isSaved }) => ({ name, from, decisions, steps, isSaved }));
    return { branches, current: this.branch.name, step: this.step };
  }

  restore({ branches, current, step }: KeptBranches): void {
    this.move(async () => {
      for (const branch of branches) await this.show({ ...branch, trace: [], steps: 0, end: undefined }, branch.steps);
      await this.show(
        this.branches.find(({ name }) => name === current)!,
        step,
      );
    });
  }

  /** Asks for the story of a branch that has failed, unless the branch has it already. */
  private async explain(branch: Branch): Promise<void> {
    if (branch.end === undefined || branch.end.verdict === 'pass' || branch.explained !== undefined) return;
    branch.explained = await this.connection.ask({ kind: 'explain', decisions: branch.decisions });
    this.view.changed();
  }

  get step(): number {
    return this.moment.step;
  }

  /** The next step on this branch, without the stale steps in which the user has decided nothing. */
  private get nextStep(): number {
    const decided = this.branch.decisions.find(({ step }) => step > this.step);
    return Math.min(this.stepOfFirstEvent, decided?.step ?? Infinity);
  }

  /** The step in which the earliest pending event runs, if there is no decision. */
  private get stepOfFirstEvent(): number {
    return this.step + this.moment.staleSteps + 1;
  }

  /**
   * The decision for the next step on this branch: the user's earlier decision if there is one, or else to run the
   * earliest pending event.
   */
  get following(): Decision | undefined {
    const decided = this.branch.decisions.find(({ step }) => step === this.nextStep);
    if (decided !== undefined) return withoutStep(decided);
    const first = this.moment.pending[0];
    return first && { do: 'run', event: first.id };
  }

  get chosenEvent(): PendingEvent | undefined {
    const { chosen } = this;
    return chosen?.kind === 'event' ? this.moment.pending.find(({ id }) => id === chosen.id) : undefined;
  }

  get chosenStore(): StoreState | undefined {
    const { chosen } = this;
    return chosen?.kind === 'store' ? this.moment.stores.find(({ actor }) => actor === chosen.id) : undefined;
  }

  choose(choice: Choice): void {
    this.chosen = choice;
    this.view.changed();
  }

  go(step: () => number): void {
    this.move(async () => {
      const to = Math.max(this.firstStep, step());
      if (to !== this.step) await this.show(this.branch, to);
    });
  }

  /** Goes back just far enough to undo the last step that had an effect. */
  back(): void {
    this.go(() => stepBefore(this.branch, this.step));
  }

  /** Goes forward on this branch until a step has had an effect. */
  forward(): void {
    this.go(() => {
      const { trace, steps, decisions } = this.branch;
      const recorded = trace[firstAfter(trace, this.step)]?.step ?? Math.max(steps, this.nextStep);
      return Math.min(recorded, decisions.find(({ step }) => step > this.step)?.step ?? Infinity);
    });
  }

  switchTo(branch: Branch, step = branch.steps): void {
    this.move(() => this.show(branch, step));
  }

  /** Carries out the user's decision. If it differs from how the branch continues, a new branch begins. */
  take({ decision, whyNot }: Offer): void {
    if (whyNot !== undefined) return this.view.say(whyNot);
    const { branch, step } = this;
    this.move(async () => {
      // If an earlier move has ended since, the offer would hit another message than the one that the user saw.
      if (this.branch !== branch || this.step !== step) return;
      if ('event' in decision) this.chosen = undefined;
      await this.decide(decision);
    });
  }

  private async decide(decision: Decision): Promise<void> {
    const { branch, step, following } = this;
    if (same(decision, following)) return this.show(branch, this.nextStep);
    const isFirst = same(decision, { do: 'run', event: this.moment.pending[0]?.id ?? '' });
    const decisions = [
      ...branch.decisions.filter((one) => one.step <= step),
      ...(isFirst ? [] : [{ ...decision, step: step + 1 }]),
    ];
    await this.show(this.fork(decisions, step), isFirst ? this.stepOfFirstEvent : step + 1);
  }

  /**
   * Returns a branch that equals the current one up to `step`, and then follows `decisions`. If `step` is the end of
   * the current branch, that branch is extended instead of forked, unless a search has found the decisions.
   */
  private fork(decisions: readonly DecisionAt[], step: number, { isFound = false } = {}): Branch {
    const { branch } = this;
    const known = {
      decisions,
      trace: branch.trace.filter((event) => event.step <= step),
      steps: Math.min(step, branch.steps),
      end: undefined,
    };
    const isLonger = !isFound && branch !== this.branches[0] && step >= branch.steps;
    if (isLonger) return { name: branch.name, from: branch.from, ...known };
    return {
      name: `Branch ${this.branches.length}, ${isFound ? 'found ' : ''}from ${milliseconds(this.moment.at)}`,
      from: branch.name,
      ...known,
    };
  }

  until(goal: Goal): void {
    this.move(async () => {
      const { branch, step } = this;
      const { decisions } = branch;
      await this.arriveSoon(
        branch,
        await this.connection.ask({ kind: 'until', step, decisions, knownSteps: branch.steps, goal }),
      );
    });
  }

  /** Makes a store start an election before the other stores do, or win one. */
  elect(actor: string, role: ElectedRole): void {
    this.move(async () => {
      const { branch, step } = this;
      const decisions = branch.decisions.filter((one) => one.step <= step);
      const fork = this.fork(decisions, step);
      const moment = await this.connection.ask({
        kind: 'election',
        step,
        actor,
        role,
        decisions,
        knownSteps: fork.steps,
      });
      await this.arriveSoon({ ...fork, decisions: moment.decisions! }, moment);
    });
  }

  /** Requests a file that reproduces this branch, and passes it to `use`. */
  save(form: SavedForm, use: (saved: Saved) => void): void {
    this.move(async () => {
      use(await this.connection.ask({ kind: 'save', form, decisions: this.branch.decisions }));
      this.branch.isSaved = true;
    });
  }

  get hasUnsavedBranch(): boolean {
    return this.branches.slice(1).some(({ isSaved }) => isSaved !== true);
  }

  /**
   * Searches for a violation by trying different orders of the next events. The shortest path to a violation becomes a
   * branch. Any other move stops the search.
   */
  search(): void {
    this.move(async () => {
      const { branch, step } = this;
      const decisions = branch.decisions.filter((one) => one.step <= step);
      await this.searcher.run({ step, decisions, at: this.moment.at }, async (found) => {
        const fork = this.fork(found.decisions, step, { isFound: true });
        await this.show(fork, found.step);
        return fork.name;
      });
    });
  }

  private async show(branch: Branch, step: number): Promise<void> {
    this.arrive(branch, await this.moments.at(branch, step, this.moment?.step ?? 0));
  }

  /**
   * For a jump over many steps: shows the destination immediately, and then replays the run to highlight what the last
   * step changed.
   */
  private async arriveSoon(branch: Branch, moment: Moment): Promise<void> {
    this.arrive(branch, moment);
    await this.show(branch, moment.step);
  }

  private arrive(branch: Branch, moment: Moment): void {
    if (moment.step > branch.steps) {
      branch.trace = [...branch.trace, ...moment.trace];
      branch.steps = moment.step;
    }
    if (moment.end !== undefined) branch.end = moment.end;
    // An extended branch replaces its shorter version in the list.
    const index = this.branches.findIndex(({ name }) => name === branch.name);
    this.branches = index === -1 ? [...this.branches, branch] : this.branches.with(index, branch);
    [this.branch, this.moment] = [branch, moment];
    // A store stays selected, because several actions on one store often follow each other.
    if (this.chosenStore === undefined) this.chosen = this.nextChoice();
    this.view.changed();
  }

  /**
   * What to select after a user action: the event that runs next on this branch, or else the earliest pending event.
   */
  private nextChoice(): Choice | undefined {
    const next = this.following;
    if (next !== undefined && 'event' in next && this.moment.pending.some(({ id }) => id === next.event))
      return { kind: 'event', id: next.event };
    const first = this.moment.pending[0];
    return first && { kind: 'event', id: first.id };
  }

  get isBusy(): boolean {
    return this.waiting > 0;
  }

  /** Completes when all queued user actions are done. */
  get settled(): Promise<void> {
    return this.work;
  }

  /** Queues a user action. The actions run one at a time, because each starts from the result of the previous one. */
  private move(work: () => Promise<void>): void {
    this.searcher.stop();
    if (this.waiting >= WAITING_MAX || this.moment === undefined) return;
    this.waiting++;
    this.view.progressed();
    this.work = this.work
      .then(work)
      .then(() => this.explain(this.branch))
      .catch((error: unknown) => {
        this.view.changed();
        this.view.say(error instanceof Refused ? error.message : String(error));
      })
      .finally(() => {
        this.waiting--;
        this.view.progressed();
      });
  }
}

function withoutStep({ step: _, ...decision }: DecisionAt): Decision {
  return decision;
}

function same(left: Decision, right: Decision | undefined): boolean {
  const fields = (decision: Decision): string =>
    JSON.stringify(Object.entries(decision).sort(([left], [right]) => (left < right ? -1 : 1)));
  return right !== undefined && fields(left) === fields(right);
}
