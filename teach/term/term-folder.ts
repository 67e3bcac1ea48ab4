/** The output folder of `npx typekv term`. */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { removeIfExists } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';
import { studentKeys } from '#teach/class/downloads/student-keys';
import type { ProblemGroup } from '#teach/class/problems';
import type { Gradebook, WrittenGradebook } from '#teach/gradebook/gradebook';
import { type FolderUse, refuseForeignFolder } from '#teach/stored/folder-lock';
import { FileHashes } from '#teach/stored/own-files';
import { readStoredText } from '#teach/stored/stored-files';

import { namesOf } from './term-problems';
import type { TermTable } from './term-table';
import { pathOfPage, studentTermPage, termCsv, termPage } from './term-views';

/** Lists the pages and the files to import of the last run, so that the next one removes these and no others. */
const WRITTEN = '.written';
const WRITTEN_PATH = /^(?:students\/[\w-]{1,240}\.html|import\/[\w-]{1,240}\/import-\w{1,20}\.csv)$/gm;

const VIEWS = ['term.csv', 'index.html'];

export const TERM_USE: FolderUse = { command: 'term', marker: WRITTEN };

export interface Term {
  readonly table: TermTable;
  readonly groups: readonly ProblemGroup[];
  /** In the order of the columns. */
  readonly gradebooks: readonly Gradebook[];
}

/** @throws UsageError if the folder has other files, which ours could overwrite */
export function writeTerm(out: string, { table, groups, gradebooks }: Term): WrittenGradebook[] {
  refuseForeignFolder(out, TERM_USE);
  const record = readStoredText(join(out, WRITTEN), 'name a new folder') ?? '';
  const earlier = [...VIEWS, ...(record.match(WRITTEN_PATH) ?? [])];
  const own = new FileHashes(out);
  own.release(earlier);
  for (const path of earlier) removeIfExists(join(out, path));
  const write = (path: string, content: string): void => {
    makeFolder(dirname(join(out, path)));
    writeFileSync(join(out, path), content);
  };
  const paths = table.rows.map(pathOfPage);
  write(WRITTEN, paths.join('\n'));
  write('term.csv', termCsv(table));
  write('index.html', termPage(table, groups));
  for (const row of table.rows) write(pathOfPage(row), studentTermPage(row, table));
  const keys = studentKeys(table.columns.map(({ assignment }) => ({ name: assignment.name })));
  const written = table.columns.flatMap(({ assignment, possible }, i) => {
    if (possible === undefined || gradebooks[i]!.describe(possible).length === 0) return [];
    const folder = join(out, 'import', keys[i]!);
    makeFolder(folder);
    // A student who has withdrawn, or whose identity is not certain, gets no grade on the platform.
    const scores = table.rows.map(({ cells, person, isWithdrawn }) =>
      isWithdrawn || person.problem !== undefined ? undefined : cells[i]!.score,
    );
    const result = gradebooks[i]!.write(folder, scores, possible);
    paths.push(...listNames(folder).map((name) => `import/${keys[i]}/${name}`));
    const unmarked = table.rows.filter(
      ({ cells, person: { listed }, isWithdrawn }) =>
        cells[i]!.state === 'excused' && !isWithdrawn && !(listed !== undefined && gradebooks[i]!.excuses(listed)),
    );
    const excuse = `Mark these students as excused from ${assignment.name} in your gradebook: ${namesOf(unmarked)}.`;
    return [unmarked.length === 0 ? result : { ...result, lines: [...result.lines, excuse] }];
  });
  write(WRITTEN, paths.join('\n'));
  own.record([...VIEWS, ...paths]);
  return written;
}
