import { diffArrays } from 'diff';

/** A text with all lines of two texts. Lines that differ are between conflict markers, as in git. */
export function mergeTexts(own: string, other: string): string {
  const merged: string[] = [];
  let [ownLines, otherLines]: [string[], string[]] = [[], []];
  const endDifference = (): void => {
    if (ownLines.length + otherLines.length === 0) return;
    merged.push('<<<<<<< this tab', ...ownLines, '=======', ...otherLines, '>>>>>>> another tab');
    [ownLines, otherLines] = [[], []];
  };
  for (const { added, removed, value } of diffArrays(own.split('\n'), other.split('\n'))) {
    if (removed) ownLines.push(...value);
    else if (added) otherLines.push(...value);
    else {
      endDifference();
      merged.push(...value);
    }
  }
  endDifference();
  return merged.join('\n');
}
