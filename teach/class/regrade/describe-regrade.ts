/** What `class` says about the rows that its folder already had. */
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';

import { listed } from './check-kept';
import type { SavedRow } from './saved-class';

interface RegradeFacts {
  /** The keys of the hand-ins that replace no row. */
  readonly added: readonly string[];
  readonly kept: readonly SavedRow[];
  readonly removed: readonly SavedRow[];
  /** The hash of this TypeKV. */
  readonly typekv: string | undefined;
}

export function describeRegrade({ added, kept, removed, typekv }: RegradeFacts): readonly string[] {
  const keysOf = (some: readonly SavedRow[]): string[] => some.map(({ result }) => result.key);
  const older = kept.filter((row) => row.typekv !== typekv);
  const keeps = `The folder keeps ${quantity(kept.length, 'submission')} from earlier runs`;
  return [
    ...remark(keeps, keysOf(kept), 'To remove one, use --remove KEY.'),
    ...remark(
      'Graded by another version of TypeKV',
      keysOf(older),
      'To grade them with this version, name their hand-ins. Their points can then change.',
    ),
    ...remark('New in the folder', kept.length === 0 ? [] : added),
    ...remark('No longer in the folder', keysOf(removed)),
  ];
}

function remark(text: string, items: readonly string[], advice = ''): string[] {
  return items.length === 0 ? [] : [visibleText(`${text}: ${listed(items)}. ${advice}`)];
}
