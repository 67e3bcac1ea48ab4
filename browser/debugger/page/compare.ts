import type { StepEvent } from '#cli/debug/messages';
import { shownFields } from '#harness/trace/vocabulary';

/** A field of a store's state that differs between two branches. */
export interface Difference {
  /** The store or peer that has the field: `store 2`, or `store 2, region 3`. */
  readonly owner: string;
  readonly field: string;
  readonly here: string;
  readonly there: string;
  /** The step since which the field has differed without interruption. */
  readonly since: number;
}

interface Side {
  readonly trace: readonly StepEvent[];
  /** The last step of this branch that is included in the comparison. */
  readonly step: number;
}

/**
 * Finds how the stores' states differ between two branches, and since which step. Both runs are replayed from their
 * traces in lockstep.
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

/** Reconstructs the states of all stores from a trace. The values have names such as `store 2: term`. */
class Replay {
  readonly values = new Map<string, string>();
  private readonly descriptions = new Map<string, StepEvent<'description'>['data']>();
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
      if (kind === 'description' || kind === 'crash') this.describe(actor, kind === 'crash' ? {} : data, set);
      if (kind !== 'status' && kind !== 'state') continue;
      const { region, ...fields } = shownFields(data);
      const owner = region === undefined ? actor : `${actor}, region ${region}`;
      for (const [field, value] of Object.entries(fields)) set(`${owner}: ${field}`, String(value));
    }
    return changed;
  }

  /** A description replaces the previous one, which may have had other fields. */
  private describe(
    actor: string,
    fields: StepEvent<'description'>['data'],
    set: (name: string, value: string) => void,
  ): void {
    for (const field of Object.keys({ ...this.descriptions.get(actor), ...fields })) {
      const name = `${actor}: ${field}`;
      set(name, String(fields[field]));
      if (fields[field] === undefined) this.values.delete(name);
    }
    this.descriptions.set(actor, fields);
  }
}
