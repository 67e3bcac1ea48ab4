import type { StepEvent } from '#cli/debug/messages';

/** A field of a store's state that two branches do not have in common. */
export interface Difference {
  /** `store 2`, or `store 2, region 3` */
  readonly owner: string;
  readonly field: string;
  readonly here: string;
  readonly there: string;
  /** The first step since which the two are always different. */
  readonly since: number;
}

interface Side {
  readonly trace: readonly StepEvent[];
  /** The step up to which it is compared. */
  readonly step: number;
}

/**
 * How the states of the stores differ, and since when. Both runs are replayed from their traces, one step of each after
 * the other.
 */
export function differencesOf(here: Side, there: Side): readonly Difference[] {
  const [left, right] = [new Replay(here), new Replay(there)];
  const since = new Map<string, number>();
  for (let step = 0; step <= Math.max(here.step, there.step); step++) {
    for (const name of [...left.advance(step), ...right.advance(step)]) {
      if (left.values.get(name) === right.values.get(name)) since.delete(name);
      else if (!since.has(name)) since.set(name, step);
    }
  }
  return [...since].map(([name, first]) => {
    const [owner = '', field = ''] = name.split(': ');
    return { owner, field, here: left.values.get(name) ?? '', there: right.values.get(name) ?? '', since: first };
  });
}

/** The states of all stores, by `store 2: term`. */
class Replay {
  readonly values = new Map<string, string>();
  private next = 0;

  constructor(private readonly side: Side) {}

  /** @returns the names of the values that this step may have changed */
  advance(step: number): readonly string[] {
    const { trace, step: end } = this.side;
    const changed: string[] = [];
    const set = (name: string, value: string): void => {
      this.values.set(name, value);
      changed.push(name);
    };
    for (; this.next < trace.length && trace[this.next]!.step <= Math.min(step, end); this.next++) {
      const { actor, kind, data } = trace[this.next]!;
      if (kind === 'crash' || kind === 'start') set(`${actor}: condition`, kind === 'crash' ? 'down' : 'up');
      if (kind !== 'status' && kind !== 'state') continue;
      const { region, ...fields } = data;
      const owner = region === undefined ? actor : `${actor}, region ${region}`;
      for (const [field, value] of Object.entries(fields)) set(`${owner}: ${field}`, String(value));
    }
    return changed;
  }
}
