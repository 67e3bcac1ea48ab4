/** Records which functions of a solution have run, and in which order. */
import { type AnyNode, parse } from 'acorn';

import type { Place } from '#harness/report/story/clue';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { definedName } from '#harness/workers/loader/named-functions';
import { childrenOf } from '#harness/workers/loader/syntax-tree';

import { isFunction } from './solution-calls';

/** A function at the top level of a file, or a method. */
export interface CalledFunction {
  /** `updateRow`, or `RegionFeed.next`. */
  readonly name: string;
  readonly place: Place;
  /** The names in its code, which include those of the functions that it calls. */
  readonly mentions: ReadonlySet<string>;
}

export class CalledFunctions {
  private readonly called = new Set<CalledFunction>();

  /** Returns the functions that have run since the last `take`, in the order of their last calls. */
  take(): readonly CalledFunction[] {
    const taken = [...this.called];
    this.called.clear();
    return taken;
  }

  /**
   * Creates the `Hooks.started` of one file.
   * @param code the result of `toJavaScript`
   */
  recorder(code: string, placeAt: (place: CodePlace) => Place): (offset: number) => void {
    const functions = functionsByOffset(code, placeAt);
    return (offset) => {
      const started = functions.get(offset);
      if (started === undefined) return;
      this.called.delete(started);
      this.called.add(started);
    };
  }
}

function functionsByOffset(code: string, placeAt: (place: CodePlace) => Place): ReadonlyMap<number, CalledFunction> {
  const found = new Map<number, CalledFunction>();
  const visit = (node: AnyNode, parent: AnyNode, prefix: string): void => {
    if (!isFunction(node)) {
      const inner = node.type === 'ClassDeclaration' ? `${node.id?.name}.` : prefix;
      for (const child of childrenOf(node)) visit(child, node, inner);
      return;
    }
    const own = definedName(node) ?? definedName(parent);
    if (own === undefined) return;
    const place = { ...placeAt(node.loc!.start), function: own };
    found.set(node.start, { name: prefix + own, place, mentions: new Set(namesIn(node.body)) });
  };
  const program = parse(code, { ecmaVersion: 'latest', locations: true });
  // The compiler defines the exports in statements, with getters that have the names of the functions.
  for (const node of program.body) if (node.type !== 'ExpressionStatement') visit(node, program, '');
  return found;
}

function namesIn(node: AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name];
  return node.type === 'PrivateIdentifier' ? [`#${node.name}`] : childrenOf(node).flatMap(namesIn);
}
