import type {
  DebuggedRun,
  ElectedRole,
  FromDebugger,
  Goal,
  Offer,
  PendingEvent,
  Saved,
  SavedForm,
  StepEvent,
  StoreState,
} from '#cli/debug/messages';
import { WorkerConnection, type DebuggerThread } from '#browser/debugger/page/connection';
import { PageSession } from '#browser/debugger/page/session';
import type { WorkerSession } from '#browser/debugger/worker/session';
import type { Decision } from '#harness/simulation/decisions/decision';
import { withNames } from '#harness/trace/renamed';
import { assert } from '#kit/assert';

import { sessionOn } from './session-on';

/** A fake of the debugger's worker. It answers the page's requests inside the test process. */
function threadFor(session: WorkerSession): DebuggerThread {
  let receive: (message: FromDebugger) => void = () => undefined;
  return {
    postMessage(message) {
      session.isInterrupted = () => message.kind === 'stop';
      if (message.kind === 'stop') return;
      const answer = message.kind === 'open' ? session.open() : session.answer(message);
      void answer.then((answered) => receive({ question: message.question, ...answered }));
    },
    listen: (listener) => void (receive = listener),
  };
}

/** Drives the debugger in a test as a user would: each method is one action on the page. */
export class ByHand {
  choices = 0;
  /** The last message that the page has shown. */
  said = '';
  readonly session: PageSession;

  private constructor(testId: string, solution: string) {
    this.session = new PageSession(new WorkerConnection(threadFor(sessionOn(testId, solution))), {
      changed: () => undefined,
      progressed: () => undefined,
      say: (message) => (this.said = message),
    });
  }

  /**
   * Opens the debugger at the step at which the first leader is elected. If no store becomes leader, opens it at step
   * 0.
   */
  static async open(testId: string, solution: string): Promise<ByHand> {
    const byHand = new ByHand(testId, solution);
    const { session } = byHand;
    const isLeader = ({ kind, data }: StepEvent): boolean => kind === 'status' && data.role === 'leader';
    await session.open({ testId } as DebuggedRun, ({ trace }) => trace.find(isLeader)?.step ?? 0);
    return byHand;
  }

  get isFailed(): boolean {
    const { end } = this.session.moment;
    return end !== undefined && end.verdict !== 'pass';
  }

  store(id: number): StoreState {
    return this.session.moment.stores.find(({ actor }) => actor === this.nameOf(id))!;
  }

  /** The name of a store in the page. */
  nameOf(id: number): string {
    return withNames(`store ${id}`, this.session.moment.names);
  }

  /** The leader with the latest term. */
  get leader(): number {
    const terms = this.session.moment.stores.map(({ peers }) =>
      peers[0]?.fields['role'] === 'leader' ? Number(peers[0].fields['term']) : -1,
    );
    return terms.indexOf(Math.max(...terms)) + 1;
  }

  /**
   * Runs a pending event now.
   * @param what a substring of the event's id or text
   */
  happen(what: string): Promise<void> {
    return this.take(this.event(what).offers[0]!);
  }

  lose(what: string): Promise<void> {
    return this.take(this.event(what).offers.find(({ decision }) => decision.do === 'drop')!);
  }

  fault(id: number, what: Decision['do']): Promise<void> {
    return this.take(this.store(id).offers.find(({ decision }) => decision.do === what)!);
  }

  /** Messages from one store to the other are lost from now on. */
  cut(from: number, to: number): Promise<void> {
    const link = this.session.moment.links.find((one) => one.from === this.nameOf(from) && one.to === this.nameOf(to))!;
    return this.take(link.offers[0]!);
  }

  elect(id: number, role: ElectedRole = 'leader'): Promise<void> {
    return this.choose(() => this.session.elect(this.nameOf(id), role));
  }

  until(goal: Goal): Promise<void> {
    return this.choose(() => this.session.until(goal));
  }

  heal(): Promise<void> {
    return this.take(this.session.moment.offers[0]!);
  }

  async save(form: SavedForm): Promise<Saved> {
    let saved: Saved | undefined;
    this.session.save(form, (file) => (saved = file));
    await this.session.settled;
    return saved!;
  }

  private event(what: string): PendingEvent {
    const { pending } = this.session.moment;
    const found = pending.find(({ id, summary }) => `${id}: ${summary}`.includes(what));
    assert(
      found !== undefined,
      `no event "${what}" among ${pending.map(({ id, summary }) => `${id}: ${summary}`).join('; ')}`,
    );
    return found;
  }

  take(offer: Offer): Promise<void> {
    return this.choose(() => this.session.take(offer));
  }

  private async choose(move: () => void): Promise<void> {
    // No action is possible after the run has ended.
    if (this.isFailed) return;
    this.choices++;
    move();
    await this.session.settled;
  }
}
