import type {
  Answer,
  DebuggedRun,
  ElectedRole,
  FromDebugger,
  Goal,
  Offer,
  PendingEvent,
  Saved,
  StepEvent,
  StoreState,
  ToDebugger,
} from '#cli/debug/messages';
import { WorkerConnection, type DebuggerThread } from '#browser/debugger/page/connection';
import { PageSession } from '#browser/debugger/page/session';
import { WorkerSession } from '#browser/debugger/worker/session';
import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { loaderFor } from '#grader/worker/run-task';
import type { Decision } from '#harness/simulation/decisions/decision';
import { assert } from '#kit/assert';
import { PART_FOLDERS } from '#kit/parts';

/** A fake of the debugger's worker. It answers the page's requests inside the test process. */
function threadFor(testId: string, solution: string): DebuggerThread {
  const code = loaderFor(Object.fromEntries(PART_FOLDERS.map((part) => [part, `${solution}/${part}`])), EDITION);
  const session = new WorkerSession({
    course: EDITION,
    test: testById(testId, EDITION) as SimulatedTest,
    code,
    seed: 1,
    variation: {},
  });
  const answer = ({ question: _, ...asked }: ToDebugger): Promise<Answer> =>
    asked.kind === 'open' ? session.open() : session.answer(asked);
  let receive: (message: FromDebugger) => void = () => undefined;
  return {
    postMessage: (message) =>
      void answer(message).then((answered) => receive({ question: message.question, ...answered })),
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
    this.session = new PageSession(new WorkerConnection(threadFor(testId, solution)), {
      changed: () => undefined,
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
    return this.session.moment.stores.find(({ actor }) => actor === `store ${id}`)!;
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
    const link = this.session.moment.links.find((one) => one.from === `store ${from}` && one.to === `store ${to}`)!;
    return this.take(link.offers[0]!);
  }

  elect(id: number, role: ElectedRole = 'leader'): Promise<void> {
    return this.choose(() => this.session.elect(`store ${id}`, role));
  }

  until(goal: Goal): Promise<void> {
    return this.choose(() => this.session.until(goal));
  }

  heal(): Promise<void> {
    return this.take(this.session.moment.offers[0]!);
  }

  async save(): Promise<Saved> {
    let saved: Saved | undefined;
    this.session.save((files) => (saved = files));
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

  private take(offer: Offer): Promise<void> {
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
