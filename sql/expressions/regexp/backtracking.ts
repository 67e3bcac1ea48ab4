/**
 * A backtracking matcher that counts its steps. A pattern is compiled to a graph of steps. The alternatives that are
 * still open are on an explicit stack, so a long text cannot overflow the call stack.
 */
import { spend } from '#sql/limits/work';

import { type Pattern, tooComplex } from '../like-pattern';
import { widthAt } from '../strings';
import type { CharacterSet } from './character-sets';
import type { FoldedNode, RegexpNode, RepeatNode } from './regexp-node';

/** Matches one part of a pattern. @returns the next step, or the end of this path: whether it has matched */
type Step = () => Step | boolean;

/** The most numbers on the stack. This limits the memory of a match. */
const STACK_MAX = 8_000_000;
/** The steps for compiling one node. */
const BUILD_STEPS = 4;

export class BacktrackingMatcher implements Pattern {
  private text = '';
  private position = 0;
  /** The bounds of the captured groups, and the state of the repetitions. -1 stands for no value. */
  private readonly registers: number[] = [];
  /** The first of the three registers of each group: its start, its end, and its start while it is being matched. */
  private readonly groups = new Map<number, number>();
  /** The steps at which an alternative can resume. */
  private readonly alternatives: Step[] = [];
  /** Pairs: an alternative and its position in the text, or the complement of a register and its earlier value. */
  private readonly stack: number[] = [];
  private readonly first: Step;

  constructor(root: RegexpNode) {
    this.first = this.compile(root, () => true, false);
  }

  /** @throws SqlError ER_REGEXP_TIME_OUT if the match needs too much memory */
  test(text: string): boolean {
    this.text = text;
    try {
      for (let start = 0; start <= text.length; start += widthAt(text, start)) {
        this.position = start;
        if (this.run(this.first)) return true;
      }
      return false;
    } finally {
      this.stack.length = 0;
      this.registers.fill(-1);
    }
  }

  /** Follows the paths from `first` until one matches. If none does, the registers have their earlier values. */
  private run(first: Step): boolean {
    const { stack } = this;
    const base = stack.length;
    let step: Step | boolean = first;
    while (step !== true) {
      if (step !== false) {
        spend(1);
        if (stack.length > STACK_MAX) throw tooComplex('REGEXP');
        step = step();
      } else if (stack.length === base) return false;
      else {
        const value = stack.pop()!;
        const target = stack.pop()!;
        if (target < 0) this.registers[~target] = value;
        else {
          step = this.alternatives[target]!;
          this.position = value;
        }
      }
    }
    return true;
  }

  /** Like `run`, but drops the open alternatives after a match. */
  private runAtomically(first: Step): boolean {
    const { stack } = this;
    let kept = stack.length;
    if (!this.run(first)) return false;
    spend((stack.length - kept) / 2);
    for (let i = kept; i < stack.length; i += 2) {
      if (stack[i]! >= 0) continue;
      stack[kept++] = stack[i]!;
      stack[kept++] = stack[i + 1]!;
    }
    stack.length = kept;
    return true;
  }

  private set(register: number, value: number): void {
    this.stack.push(~register, this.registers[register]!);
    this.registers[register] = value;
  }

  private newRegisters(count: number): number {
    return this.registers.push(...new Array<number>(count).fill(-1)) - count;
  }

  private groupRegisters(group: number): number {
    if (!this.groups.has(group)) this.groups.set(group, this.newRegisters(3));
    return this.groups.get(group)!;
  }

  private either(preferred: Step, other: Step): Step {
    const alternative = this.alternatives.push(other) - 1;
    return () => {
      this.stack.push(alternative, this.position);
      return preferred;
    };
  }

  /** @param isBackward whether the node is matched from right to left, as in a lookbehind */
  private compile(node: RegexpNode, next: Step, isBackward: boolean): Step {
    spend(BUILD_STEPS);
    switch (node.kind) {
      case 'character':
        return this.character(node.has, next, isBackward);
      case 'assertion':
        return () => node.holds(this.text, this.position) && next;
      case 'folded':
        return this.folded(node, next, isBackward);
      case 'sequence': {
        const lastFirst = isBackward ? node.items : node.items.toReversed();
        return lastFirst.reduce((rest, item) => this.compile(item, rest, isBackward), next);
      }
      case 'alternatives':
        return node.items
          .map((item) => this.compile(item, next, isBackward))
          .reduceRight((others, item) => this.either(item, others));
      case 'capture':
        return this.capture(node, next, isBackward);
      case 'backreference':
        return this.backreference(node, next, isBackward);
      case 'repeat':
        return this.repeat(node, next, isBackward);
      case 'atomic': {
        const body = this.compile(node.body, () => true, isBackward);
        return () => this.runAtomically(body) && next;
      }
      case 'lookaround': {
        const body = this.compile(node.body, () => true, node.isBehind);
        return () => {
          const { position } = this;
          const isFound = this.runAtomically(body);
          this.position = position;
          return isFound !== node.isNegated && next;
        };
      }
    }
  }

  private character(has: CharacterSet, next: Step, isBackward: boolean): Step {
    return () => {
      const { text, position } = this;
      const at = isBackward ? position - (widthAt(text, position - 2) === 2 ? 2 : 1) : position;
      if (at < 0 || at >= text.length || !has(text.codePointAt(at)!)) return false;
      this.position = isBackward ? at : at + widthAt(text, at);
      return next;
    };
  }

  private folded({ length, spans }: FoldedNode, next: Step, isBackward: boolean): Step {
    // The step at each position of the literal text. A span is compiled after all spans that can follow it.
    const steps = new Map([[isBackward ? 0 : length, next]]);
    for (const { from, to, character } of isBackward ? spans : spans.toReversed()) {
      const [start, end] = isBackward ? [to, from] : [from, to];
      const step = this.compile(character, steps.get(end)!, isBackward);
      const other = steps.get(start);
      steps.set(start, other === undefined ? step : this.either(step, other));
    }
    return steps.get(isBackward ? length : 0)!;
  }

  private capture({ group, body }: RegexpNode & { kind: 'capture' }, next: Step, isBackward: boolean): Step {
    const start = this.groupRegisters(group);
    const [end, opened] = [start + 1, start + 2];
    const close: Step = () => {
      this.set(start, Math.min(this.registers[opened]!, this.position));
      this.set(end, Math.max(this.registers[opened]!, this.position));
      return next;
    };
    const inside = this.compile(body, close, isBackward);
    return () => {
      this.set(opened, this.position);
      return inside;
    };
  }

  /** As in PCRE, a reference to a group that has not matched fails. */
  private backreference(node: RegexpNode & { kind: 'backreference' }, next: Step, isBackward: boolean): Step {
    const register = this.groupRegisters(node.group);
    return () => {
      const start = this.registers[register]!;
      const end = this.registers[register + 1]!;
      const at = isBackward ? this.position - (end - start) : this.position;
      const after = start < 0 || at < 0 ? -1 : endOfCopy(this.text, start, end, at, node.fold);
      if (after < 0) return false;
      this.position = isBackward ? at : after;
      return next;
    };
  }

  private repeat({ body, min, max, isLazy }: RepeatNode, next: Step, isBackward: boolean): Step {
    const count = this.newRegisters(2);
    const start = count + 1;
    const mayBeEmpty = body.kind !== 'character';
    const decide = (): Step => (this.registers[count]! < min ? enter : this.registers[count]! < max ? choice : next);
    // An iteration that matches nothing would repeat forever, so it is the last one.
    const leave: Step = () =>
      this.position === this.registers[start] && this.registers[count]! > min ? next : decide();
    const inside = this.compile(body, leave, isBackward);
    const enter: Step = () => {
      // Without an upper bound, the exact count does not matter above the lower one.
      if (max < Infinity || this.registers[count]! <= min) this.set(count, this.registers[count]! + 1);
      if (mayBeEmpty) this.set(start, this.position);
      return inside;
    };
    const choice = isLazy ? this.either(next, enter) : this.either(enter, next);
    return () => {
      this.set(count, 0);
      return decide();
    };
  }
}

/** Compares the folded text from `start` to `end` with the one at `at`. @returns where the copy ends, or -1 */
function endOfCopy(text: string, start: number, end: number, at: number, fold: (codePoint: number) => string): number {
  let [original, copy] = [start, at];
  // The folded characters of each side that are not compared yet.
  let [expected, found] = ['', ''];
  while (original < end || expected !== '') {
    spend(1);
    if (expected === '') {
      expected = fold(text.codePointAt(original)!);
      original += widthAt(text, original);
    }
    if (found === '') {
      if (copy >= text.length) return -1;
      found = fold(text.codePointAt(copy)!);
      copy += widthAt(text, copy);
    }
    if (expected[0] !== found[0]) return -1;
    expected = expected.slice(1);
    found = found.slice(1);
  }
  return found === '' ? copy : -1;
}
