/** All subsets of `nodes`, starting with the empty one. Each subset keeps the original order. */
export function subsetsOf(nodes: readonly number[]): number[][] {
  return nodes.reduce<number[][]>((subsets, node) => [...subsets, ...subsets.map((subset) => [...subset, node])], [[]]);
}
