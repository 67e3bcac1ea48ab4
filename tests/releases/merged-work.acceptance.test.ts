/**
 * Goal: work that began with an earlier release gets today's comments, and keeps its code and the student's notes.
 * Method: merge today's stubs into an old and a recent solution, with a note in every comment.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { guidedStubs, stubTexts } from '#cli/pack/stub-texts';
import { mergeFile } from '#cli/project/merge/merge-file';
import { type Piece, piecesOf } from '#cli/project/merge/pieces';
import { EDITION } from '#grader/catalogue/course';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { PROGRAMS } from '#tools/release/releases';
import { wrapComments } from '#tools/stubs/layout';

const NOTE = 'Ask about this.';

const WORK = [
  ['second', RELEASED_FILES.of('second').restoreForTests()],
  ['latest', PROGRAMS.restoreForTests('solution')],
];

const docOf = ({ comment }: Piece): string | undefined => /\/\*\*[^]*\*\//.exec(comment)?.[0];

describe.each([
  ['plain', stubTexts],
  ['guided', guidedStubs],
])('with %s stubs', (_, stubs) => {
  test.each(WORK)(
    'work of the %s release gets the comments, and keeps its code and notes',
    async (_release, folder) => {
      const plain = await stubTexts(EDITION);
      let compared = 0;
      for (const [path, given] of await stubs(EDITION)) {
        const file = join(folder, path.replace('labs/', ''));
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
    },
  );
});

test('a project with long lines gets the wrapped comments without a conflict, whatever its formatter did', async () => {
  const { format } = await import('oxfmt');
  const codeOf = (source: string): string[] => piecesOf(source)!.map(({ code }) => code);
  const linesOf = (source: string): string[] => source.match(/(?<=^\s*)(?:\/\*\*| \*|\/\/).*/gm) ?? [];
  for (const [path, given] of await stubTexts(EDITION)) {
    // The stub with lines as long as those of the releases' stubs. The student has written every function.
    const base = wrapComments((await format(path, given, { printWidth: 140, singleQuote: true })).code, 140);
    const written = `// ${NOTE}\n${base.replaceAll(/throw new NotImplemented\(.*\);/g, 'return mine({ a: 1 });')}`;
    const own = (await format(path, written, { printWidth: 100, tabWidth: 4, semi: false })).code;
    const { text, conflicts } = mergeFile(path, { base, own, given });
    expect([path, conflicts]).toEqual([path, []]);
    expect(codeOf(text!)).toEqual(codeOf(own));
    expect(linesOf(text!)).toEqual([`// ${NOTE}`, ...linesOf(given)]);
  }
});
