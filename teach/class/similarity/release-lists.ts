/** A file format for lists that change little between releases: it stores each item once, with its releases. */

/** Lists by their owner. The order within a list is not stored. */
export type Lists = Readonly<Record<string, readonly string[]>>;

interface StoredLists {
  /** The oldest first. */
  readonly releases: readonly string[];
  /** The items of each owner, by their range of releases: `0.2.0..0.4.0`, or `0.2.0..` if the latest one has them. */
  readonly owners: Readonly<Record<string, Lists>>;
}

/** The lists of each release, the oldest release first. */
export function parseReleaseLists(text: string): Map<string, Lists> {
  const { releases, owners } = JSON.parse(text) as StoredLists;
  const all = new Map(releases.map((release) => [release, {} as Record<string, string[]>]));
  for (const [owner, ranges] of Object.entries(owners)) {
    for (const [range, items] of Object.entries(ranges)) {
      const [first, last] = range.split('..') as [string, string];
      const end = last === '' ? releases.length : releases.indexOf(last) + 1;
      for (const release of releases.slice(releases.indexOf(first), end)) {
        const lists = all.get(release)!;
        lists[owner] = [...(lists[owner] ?? []), ...items];
      }
    }
  }
  return all;
}

/** JSON with one line per owner. A further release changes only the lines of those owners whose lists it changes. */
export function formatReleaseLists(all: ReadonlyMap<string, Lists>): string {
  const releases = [...all.keys()];
  const owners = new Set([...all.values()].flatMap((lists) => Object.keys(lists)));
  const lines = [...owners].sort().map((owner) => {
    const listIn = (release: string): readonly string[] | undefined => all.get(release)![owner];
    const ranges: Record<string, string[]> = {};
    for (const range of findRanges(releases, (release) => listIn(release)?.length === 0)) ranges[range] = [];
    const items = new Set(releases.flatMap((release) => listIn(release) ?? []));
    for (const item of [...items].sort()) {
      const hasItem = (release: string): boolean => listIn(release)?.includes(item) ?? false;
      for (const range of findRanges(releases, hasItem)) (ranges[range] ??= []).push(item);
    }
    return `    ${JSON.stringify(owner)}: ${JSON.stringify(ranges)}`;
  });
  return `{\n  "releases": ${JSON.stringify(releases)},\n  "owners": {\n${lines.join(',\n')}\n  }\n}\n`;
}

function findRanges(releases: readonly string[], isIncluded: (release: string) => boolean): string[] {
  const included = releases.map(isIncluded);
  return releases.flatMap((first, i) => {
    if (!included[i] || included[i - 1]) return [];
    const end = included.indexOf(false, i);
    return [`${first}..${end < 0 ? '' : releases[end - 1]!}`];
  });
}
