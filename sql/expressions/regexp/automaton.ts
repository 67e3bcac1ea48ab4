/**
 * Matches a pattern by following all paths of its automaton at once (Thompson, "Regular Expression Search Algorithm",
 * 1968). Each state is visited at most once per character, so the time is linear in the text, even for `(a+)+$`.
 */
import { spend } from '#sql/limits/work';

import type { Pattern } from '../like-pattern';
import { widthAt } from '../strings';
import type { FoldedNode, RegexpNode, RepeatNode } from './regexp-node';

/** The steps for building one state. */
const BUILD_STEPS = 4;

interface State {
  /** Missing in a choice, which leads to all of its next states, and in the final state, which has none. */
  readonly node: Extract<RegexpNode, { kind: 'character' | 'assertion' }> | undefined;
  readonly next: State[];
  /** The number of the latest round that has visited the state. There is one round per position. */
  round: number;
}

function state(next: State[], node?: State['node']): State {
  spend(BUILD_STEPS);
  return { node, next, round: 0 };
}

/**
 * About how many states a pattern needs.
 * An automaton cannot remember or look around, so that needs infinitely many.
 */
export function countStates(node: RegexpNode): number {
  switch (node.kind) {
    case 'character':
    case 'assertion':
      return 1;
    case 'sequence':
    case 'alternatives':
      return node.items.reduce((sum, item) => sum + countStates(item), 1);
    case 'folded':
      return node.length + node.spans.length;
    case 'capture':
      return countStates(node.body);
    case 'repeat':
      return (countStates(node.body) + 1) * ((node.max === Infinity ? node.min : node.max) + 1);
    case 'atomic':
    case 'backreference':
    case 'lookaround':
      return Infinity;
  }
}

export class Automaton implements Pattern {
  private readonly final = state([]);
  private readonly first: State;
  private round = 0;

  /** @param root a pattern for which `countStates` is finite */
  constructor(root: RegexpNode) {
    this.first = this.compile(root, this.final);
  }

  test(text: string): boolean {
    let here: State[] = [];
    let following: State[] = [];
    for (let position = 0; position <= text.length; position += widthAt(text, position)) {
      const round = ++this.round;
      const codePoint = text.codePointAt(position);
      let steps = 0;
      for (let current: State | undefined = this.first; current !== undefined; current = here.pop()) {
        if (current.round === round) continue;
        if (current === this.final) return true;
        current.round = round;
        steps++;
        const { node, next } = current;
        if (node === undefined) for (const option of next) here.push(option);
        else if (node.kind === 'assertion') {
          if (node.holds(text, position)) here.push(next[0]!);
        } else if (codePoint !== undefined && node.has(codePoint)) following.push(next[0]!);
      }
      spend(steps);
      const emptied = here;
      here = following;
      following = emptied;
    }
    return false;
  }

  private compile(node: RegexpNode, next: State): State {
    spend(1);
    switch (node.kind) {
      case 'character':
      case 'assertion':
        return state([next], node);
      case 'folded':
        return this.folded(node, next);
      case 'sequence':
        return node.items.reduceRight((rest, item) => this.compile(item, rest), next);
      case 'alternatives': {
        const options = node.items.map((item) => this.compile(item, next));
        return options.length === 1 ? options[0]! : state(options);
      }
      case 'capture':
        return this.compile(node.body, next);
      case 'repeat':
        return this.repeat(node, next);
      case 'atomic':
      case 'backreference':
      case 'lookaround':
        throw new Error(`an automaton cannot match a node of the kind ${node.kind}`);
    }
  }

  private folded({ length, spans }: FoldedNode, next: State): State {
    const states = [...Array.from({ length }, () => state([])), next];
    for (const { from, to, character } of spans) states[from]!.next.push(this.compile(character, states[to]!));
    return states[0]!;
  }

  private repeat({ body, min, max }: RepeatNode, next: State): State {
    let start = next;
    if (max === Infinity) {
      start = state([next]);
      start.next.push(this.compile(body, start));
    } else for (let count = min; count < max; count++) start = state([next, this.compile(body, start)]);
    for (let count = 0; count < min; count++) start = this.compile(body, start);
    return start;
  }
}
