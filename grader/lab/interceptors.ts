/** Shows the messages between nodes to the test, and applies its decisions. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { TypedMessage } from '#kit/design/replicated-store';

import { misuse, requireDuration, requireThat } from './arguments';
import { copyData } from './data';
import { Interceptions } from './scripted-faults';

export type Decide = (message: TypedMessage, from: string, to: string) => unknown;

/** What becomes of a message. */
export interface Passage {
  readonly message: TypedMessage;
  /** See `Message.heldMs` of the network. */
  readonly heldMs: number | undefined;
}

const DECISIONS = "'drop', { delayMs }, { replace } or nothing";

export class Interceptors {
  private readonly active = new Set<{ readonly decide: Decide; readonly log: Interceptions }>();
  private readonly counts = new Map<string, number>();

  /** @param addressOf the address of a node in the simulation */
  constructor(
    private readonly context: ScenarioContext,
    private readonly addressOf: (name: string) => number | undefined,
  ) {}

  /** Returns the function that removes the interceptor. */
  add(decide: Decide): () => void {
    const interceptor = { decide, log: new Interceptions(this.context) };
    this.active.add(interceptor);
    return () => void this.active.delete(interceptor);
  }

  get isEmpty(): boolean {
    return this.active.size === 0;
  }

  /** The number of messages so far. Default: of all types. */
  count(type?: string): number {
    if (type !== undefined) return this.counts.get(type) ?? 0;
    return [...this.counts.values()].reduce((sum, count) => sum + count, 0);
  }

  /** Each interceptor sees the message that the one before has left. The longest delay applies. */
  ask(original: TypedMessage, from: string, to: string): Passage {
    const { simulation } = this.context;
    this.counts.set(original.type, this.count(original.type) + 1);
    let passage: Passage = { message: original, heldMs: undefined };
    // An interceptor may add another one, which begins with the next message.
    for (const { decide, log } of Array.from(this.active)) {
      try {
        const { message, heldMs } = passage;
        const { replace, delayMs } = decisionOf(decide(message, from, to));
        passage = {
          message: replace ?? message,
          heldMs: delayMs === undefined ? heldMs : Math.max(delayMs, heldMs ?? 0),
        };
        const [sender, receiver] = [from, to].map(this.addressOf);
        if (!simulation.trace.keepsEvents || sender === undefined || receiver === undefined) continue;
        if (replace !== undefined) log.add('replaces', message.type, sender, receiver);
        if (delayMs !== undefined) log.add(delayMs === Infinity ? 'drops' : 'delays', message.type, sender, receiver);
      } catch (error) {
        // The error ends the run, and never reaches the solution.
        simulation.failWith(error);
      }
    }
    return passage;
  }
}

/** Checks the result of an interceptor. A loss is an endless delay. */
function decisionOf(result: unknown): { readonly replace?: TypedMessage; readonly delayMs?: number } {
  if (result === undefined) return {};
  if (result === 'drop') return { delayMs: Infinity };
  const { replace, delayMs } = Object(result) as { replace?: TypedMessage; delayMs?: number };
  requireThat(replace !== undefined || delayMs !== undefined, 'the result of an interceptor', DECISIONS, result);
  if (delayMs !== undefined) requireDuration('delayMs', delayMs);
  if (replace === undefined) return { delayMs };
  requireThat(typeof replace?.type === 'string', 'replace', 'a message with a text as its type', replace);
  const copy = copyData(replace, (what) => {
    throw misuse(`replace must be plain data, but has ${what}`);
  });
  return { replace: copy, delayMs };
}
