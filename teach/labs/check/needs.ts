/** Compares the imports of a lab's solution with its key `needs` in the course file. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';

import ts from 'typescript';

import { sourcesIn } from '#cli/debug/solution-files';
import { type CoursePart, withEarlierParts } from '#grader/catalogue/course-part';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { partOfImport, standardName, unlistedPartRule } from '#harness/workers/loader/import-rules';
import { withSlashes } from '#server/system/paths';
import { readLabFile, shown } from '#teach/labs/lab-folder';

import type { Detail, Section } from './report';

/** The own labs among the parts that the lab needs. */
export function neededLabs(part: CoursePart): readonly OwnLabSource[] {
  return part.needs!.flatMap(({ source }) => source ?? []);
}

/** The imports of parts that the lab does not build on. Imports of types count, because a project may lack the part. */
export function unlistedImports(part: CoursePart): Detail[] {
  const folders = withEarlierParts([part]).map(({ folder }) => folder);
  return Object.entries(sourcesIn(part.reference)).flatMap(([path, text]) =>
    ts.preProcessFile(text, true, true).importedFiles.flatMap(({ fileName, pos }) => {
      const name = standardName(fileName);
      if (folders.includes(partOfImport(name) ?? part.folder)) return [];
      const line = text.slice(0, pos).split('\n').length;
      return { text: `${shown(join(part.reference, path))}:${line}: ${unlistedPartRule(name)}` };
    }),
  );
}

/** `lab new` tells an editor about the labs that exist. A lab may come to need one that was created after it. */
export function adviseEditorPaths(part: CoursePart): Section[] {
  const details = [part.source!.folder, part.reference].flatMap((folder) => {
    const file = join(folder, 'tsconfig.json');
    if (!existsSync(file)) return [];
    const { config } = ts.parseConfigFileTextToJson(file, readLabFile(file)) as { config?: Settings };
    const known = config?.compilerOptions?.paths ?? {};
    return part.needs!.flatMap(({ name, source }) => {
      const pattern = `#labs/${name}/*`;
      if (source === undefined || Object.hasOwn(known, pattern)) return [];
      return { text: `${shown(file)}: "${pattern}": ["${withSlashes(relative(folder, source.solution))}/*"]` };
    });
  });
  const summary = 'Add these entries to "paths", so that your editor finds the labs that this one needs:';
  return details.length === 0 ? [] : [{ status: 'advice', summary, details }];
}

interface Settings {
  readonly compilerOptions?: { readonly paths?: object };
}
