/**
 * Reads and writes the test and the seed that kill each generated mutant. In the file, each of them is followed by the
 * names of its mutants:
 *
 *     lab4a/locks seed 1:
 *       putLock-drop-key putLock-cut-key
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { KnownKills } from '#grader/mutants/known-kills';
import type { Mutant } from '#grader/mutants/mutants';
import { partOf } from '#grader/run/gates';
import { wrap } from '#harness/report/text/wrap';

const FILE = join(__dirname, 'recorded-kills.txt');
const HEADER = '# The tests that kill the generated mutants. To rewrite this file: npx typekv zoo --generated --update';

export function readRecordedKills(text = readFileSync(FILE, 'utf8')): KnownKills {
  const groups = [...text.matchAll(/^(\S+) seed (\d+|null):\n((?: {2}.*\n)+)/gm)];
  return Object.fromEntries(
    groups.flatMap(([, test, seed, names]) => {
      const kill = { test: test!, seed: JSON.parse(seed!) as number | null };
      return names!.match(/\S+/g)!.map((name) => [`${partOf(kill.test)}/${name}`, kill]);
    }),
  );
}

export function formatKills(kills: KnownKills): string {
  const groups = Map.groupBy(Object.keys(kills).sort(), (id) => `${kills[id]!.test} seed ${kills[id]!.seed}:`);
  const lines = [...groups.keys()].sort().flatMap((heading) => {
    const names = groups.get(heading)!.map((id) => id.slice(id.indexOf('/') + 1));
    return [heading, ...wrap(names.join(' '), 118).map((line) => `  ${line}`)];
  });
  return [HEADER, ...lines, ''].join('\n');
}

/** Saves the changed kills, and forgets the mutants of `parts` that are not generated any more. */
export function updateRecordedKills(
  changed: KnownKills,
  parts: readonly { readonly name: string }[],
  generated: readonly Mutant[],
): void {
  const isGone = (id: string): boolean =>
    parts.some(({ name }) => name === partOf(id)) && !generated.some((mutant) => mutant.id === id);
  const kept = Object.entries(readRecordedKills()).filter(([id]) => !isGone(id));
  writeFileSync(FILE, formatKills({ ...Object.fromEntries(kept), ...changed }));
}
