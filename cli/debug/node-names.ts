/** The names that a test has given to its nodes, by their names in the simulation: `store 4` is `coordinator`. */
export type NodeNames = Readonly<Record<string, string>>;

/** Renames the nodes in a text of the simulation: `store 4 → store 1`. The text must contain no data of a user. */
export function withNodeNames(text: string, names: NodeNames): string {
  return text.replace(/\bstore \d+/g, (actor) => names[actor] ?? actor);
}
