/**
 * Matches a pattern by following all paths of its automaton at once (Thompson, "Regular Expression Search Algorithm",
 * 1968). Each state is visited at most once per character, so the time is linear in the text, even for `(a+)+$`.
 */
import { type Pattern, tooComplex } from '../like-pattern';
import { widthAt } from '../strings';
import { type Atom, Atoms } from './atoms';
import type { RegexpNode, RepeatNode } from './parse-regexp';

interface State {
  readonly kind: 'character' | 'assertion' | 'choice' | 'match';
  readonly atom: Atom | undefined;
  readonly next: State[];
  /** The number of the latest round that has visited the state. There is one round per position. */
  round: number;
}

function state(kind: State['kind'], next: State[], atom?: Atom): State {
  return { kind, atom, next, round: 0 };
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
  private readonly atoms = new Atoms();
  private readonly first: State;
  private round = 0;

  /** @param root a pattern for which `countStates` is finite */
  constructor(
    root: RegexpNode,
    private readonly stepsMax: number,
  ) {
    this.first = this.compile(root, state('match', []));
  }

  /** @throws SqlError ER_REGEXP_TIME_OUT if the match needs too many steps */
  test(text: string): boolean {
    // The first step at each position is free, so that a simple search works in a text of any length.
    let stepsLeft = this.stepsMax + text.length;
    let here: State[] = [];
    let following: State[] = [];
    for (let position = 0; position <= text.length; position += widthAt(text, position)) {
      const round = ++this.round;
      for (let current: State | undefined = this.first; current !== undefined; current = here.pop()) {
        if (current.round === round) continue;
        current.round = round;
        if (--stepsLeft < 0) throw tooComplex('REGEXP');
        const { kind, atom, next } = current;
        if (kind === 'match') return true;
        if (kind === 'choice') for (const option of next) here.push(option);
        else if (kind === 'character' && position === text.length) continue;
        else if (atom!(text, position)) (kind === 'character' ? following : here).push(next[0]!);
      }
      const emptied = here;
      here = following;
      following = emptied;
    }
    return false;
  }

  private compile(node: RegexpNode, next: State): State {
    switch (node.kind) {
      case 'character':
      case 'assertion':
        return state(node.kind, [next], this.atoms.of(node));
      case 'sequence':
        return node.items.reduceRight((rest, item) => this.compile(item, rest), next);
      case 'alternatives': {
        const options = node.items.map((item) => this.compile(item, next));
        return options.length === 1 ? options[0]! : state('choice', options);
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

  private repeat({ body, min, max }: RepeatNode, next: State): State {
    let start = next;
    if (max === Infinity) {
      start = state('choice', [next]);
      start.next.push(this.compile(body, start));
    } else for (let count = min; count < max; count++) start = state('choice', [next, this.compile(body, start)]);
    for (let count = 0; count < min; count++) start = this.compile(body, start);
    return start;
  }
}
