/** The parts of a pattern that never backtrack: characters, classes and assertions. JavaScript's engine tests them. */
import { tooComplex } from '../like-pattern';
import type { AssertionNode, CharacterNode } from './parse-regexp';

/** Whether an atom matches at a position. For a character, the position must be before the end of the text. */
export type Atom = (text: string, position: number) => boolean;

/** The most different classes with ranges and Unicode properties in a pattern. They are slow to compile. */
const CLASSES_MAX = 1_000;

/** Compiles the atoms of one pattern, each only once. */
export class Atoms {
  private readonly byNode = new Map<object, Atom>();
  private readonly byContent = new Map<string, Atom>();
  private classes = 0;

  of(node: AssertionNode | CharacterNode): Atom {
    if (!this.byNode.has(node)) this.byNode.set(node, this.withContent(node));
    return this.byNode.get(node)!;
  }

  private withContent(node: AssertionNode | CharacterNode): Atom {
    const key = JSON.stringify(node);
    if (this.byContent.has(key)) return this.byContent.get(key)!;
    this.classes += Math.max(Number(key.includes('}-')), key.match(/\\p/g)?.length ?? 0);
    if (this.classes > CLASSES_MAX) throw tooComplex('REGEXP');
    this.byContent.set(key, node.kind === 'assertion' ? sticky(node.source, '') : characterAtom(node));
    return this.byContent.get(key)!;
  }
}

function sticky(source: string, flags: string): Atom {
  const regexp = new RegExp(source, `uy${flags}`);
  return (text, position) => {
    regexp.lastIndex = position;
    return regexp.test(text);
  };
}

function characterAtom({ ranges, classes, isNegated, ignoresCase }: CharacterNode): Atom {
  const parts = [sticky(`[${ranges}]`, ignoresCase ? 'i' : '')];
  if (classes.length > 0) parts.push(sticky(classes.join('|'), ''));
  const test: Atom = (text, position) => parts.some((part) => part(text, position)) !== isNegated;
  const ofAscii: (boolean | undefined)[] = [];
  return (text, position) => {
    const unit = text.charCodeAt(position);
    return unit < 128 ? (ofAscii[unit] ??= test(text, position)) : test(text, position);
  };
}
