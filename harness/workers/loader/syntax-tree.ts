import type { AnyNode, Node } from 'acorn';

/** The nodes directly below a node of acorn's syntax tree. */
export function childrenOf(node: Node): readonly AnyNode[] {
  return Object.values(node).flat().filter(isNode);
}

/** Each node of a tree with its parent. A parent comes before its children. */
export function mapParents(root: AnyNode): ReadonlyMap<AnyNode, AnyNode | undefined> {
  const parents = new Map<AnyNode, AnyNode | undefined>([[root, undefined]]);
  for (const node of parents.keys()) for (const child of childrenOf(node)) parents.set(child, node);
  return parents;
}

function isNode(value: unknown): value is AnyNode {
  return typeof (value as Partial<AnyNode> | null | undefined)?.type === 'string';
}

export interface Insertion {
  /** An offset in the code. */
  readonly at: number;
  readonly text: string;
}

/** Texts with the same offset keep their order. */
export function withInsertions(code: string, insertions: readonly Insertion[]): string {
  let [text, from] = ['', 0];
  for (const insertion of insertions.toSorted((left, right) => left.at - right.at)) {
    text += code.slice(from, insertion.at) + insertion.text;
    from = insertion.at;
  }
  return text + code.slice(from);
}
