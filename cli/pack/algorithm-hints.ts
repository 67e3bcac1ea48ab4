/**
 * Leaves the hints that give an algorithm out of an edition: the blocks `<details class="algorithm">` of the pages, and
 * the `@hint` of each doc comment.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { SITES } from '#cli/docs/project-site';
import type { Course } from '#grader/catalogue/course';
import { GUIDED_STUBS } from '#grader/catalogue/course-part';
import { withoutHints } from '#grader/next/hint-tag';
import { withoutAlgorithms } from '#grader/next/outline';
import { decodeText } from '#kit/decode-text';
import { treeFiles } from '#server/system/list-files';

/** Such a hint in a rendered page of TypeKV. It contains no other hint. */
const RENDERED = /<details class="hint algorithm">[^]*?<\/details>\n/g;

/** The pages and stubs of own labs are data, from which several files of an edition are made. */
export function withoutAlgorithmsOfLabs(course: Course): Course {
  const { files } = course;
  if (files?.labs === undefined) return course;
  const labs = files.labs.map((lab) => ({ ...lab, page: withoutAlgorithms(lab.page), stubs: plainStubs(lab.stubs) }));
  return course.with({ files: { ...files, labs } });
}

/** @param edition the folder with the files of the package */
export function removeAlgorithms(edition: string): void {
  for (const path of treeFiles(edition, '.')) {
    const [file, remove] = [join(edition, path), removerFor(path)];
    if (remove !== undefined) writeFileSync(file, remove(decodeText(readFileSync(file))));
  }
}

function removerFor(path: string): ((text: string) => string) | undefined {
  if (path.startsWith('docs/') && path.endsWith('.md')) return withoutAlgorithms;
  if (path.startsWith('reference/') && path.endsWith('.ts')) return withoutHints;
  if (path.startsWith(`dist/${SITES.students}/`) && path.endsWith('.html')) return (html) => html.replace(RENDERED, '');
  if (path === `dist/${GUIDED_STUBS}`) return (json) => JSON.stringify(plainStubs(JSON.parse(json) as Stubs));
  return undefined;
}

type Stubs = Readonly<Record<string, string>>;

function plainStubs(stubs: Stubs): Stubs {
  return Object.fromEntries(Object.entries(stubs).map(([path, text]) => [path, withoutHints(text)]));
}
