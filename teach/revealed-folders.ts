import { UsageError } from '#grader/usage-error';
import { PARTS, partsNamed } from '#kit/parts';

/**
 * The folders of the parts whose reference a class may see.
 *
 * @param list labs and parts: `lab1,lab2a`
 * @throws UsageError for an unknown name, or for a part that shares its folder with parts that are not in the list
 */
export function revealedFolders(list: string): ReadonlySet<string> {
  const names = list.split(',').filter((name) => name !== '');
  const parts = names.flatMap((name) => {
    const named = partsNamed(name);
    if (named === undefined)
      throw new UsageError(
        `--reveal ${name}: unknown part. Available parts: ${PARTS.map((part) => part.name).join(', ')}.`,
      );
    return named;
  });
  const half = parts.find(({ folder }) => PARTS.some((part) => part.folder === folder && !parts.includes(part)));
  if (half !== undefined)
    throw new UsageError(
      `--reveal ${half.name}: this part shares the folder ${half.folder} with other parts. ` +
        `Use --reveal ${half.folder}.`,
    );
  return new Set(parts.map(({ folder }) => folder));
}
