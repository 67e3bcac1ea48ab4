/**
 * Goal: work that began with an earlier release gets today's comments, and keeps its code and the student's notes.
 * Method: merge today's stubs into the solutions of `releases/`, with a note in every comment.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { guidedStubs, stubTexts } from '#cli/pack/stub-texts';
import { mergeFile } from '#cli/project/merge/merge-file';
import { type Piece, piecesOf } from '#cli/project/merge/pieces';
import { RELEASES, RELEASES_FOLDER } from '#tools/release/names';

const NOTE = 'Ask about this.';

const docOf = ({ comment }: Piece): string | undefined => /\/\*\*[^]*\*\//.exec(comment)?.[0];

describe.each([
  ['plain', stubTexts],
  ['guided', guidedStubs],
])('with %s stubs', (_, stubs) => {
  test.each(RELEASES)('work of %s gets the comments, and keeps its code and notes', async (release) => {
    const plain = await stubTexts();
    let compared = 0;
    for (const [path, given] of await stubs()) {
      const file = join(RELEASES_FOLDER, path.replace('labs', release));
      if (!existsSync(file)) continue;
      const own = readFileSync(file, 'utf8').replaceAll(/^( *)\/\*\*$/gm, `$&\n$1 * ${NOTE}`);
      const text = mergeFile(path, { base: plain.get(path), own, given }).text!;
      const [before, after, newer] = [own, text, given].map((source) => piecesOf(source)!);
      const written = (pieces: readonly Piece[]): string[] =>
        pieces.flatMap(({ signature, code }) => (signature === undefined ? [] : code));
      expect(written(after!)).toEqual(written(before!));
      expect(text.split(NOTE).length).toBe(own.split(NOTE).length);
      // The only notes are the student's: no line of the earlier comment is mistaken for one.
      expect(text.match(new RegExp(`earlier comment:\\n(?! *// ${NOTE}\\n */\\*\\*).*\\n.*`, 'g'))).toBeNull();
      for (const piece of after!) {
        const doc = newer!.filter(({ name }) => name === piece.name).map(docOf)[0];
        if (doc === undefined || docOf(piece) === undefined) continue;
        // A comment with a note stays if the rest of it is up to date.
        const words = (comment: string): string => comment.replace(NOTE, '').replaceAll(/[\s*]+/g, ' ');
        expect([path, words(docOf(piece)!)]).toEqual([path, words(doc)]);
        compared++;
      }
    }
    expect(compared).toBeGreaterThan(20);
  });
});
