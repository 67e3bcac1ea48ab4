/** Many releases have the same solution. Their tests compare its code, so that they grade each solution only once. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { transformSync } from '@swc/core';

import { EDITION } from '#grader/catalogue/course';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PartFolders } from '#grader/worker/task';
import { decodeText } from '#kit/decode-text';

/** The code of a part, without comments, types and layout. */
export function compiledCode(folder: string): string {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /(?<!\.test)\.ts$/.test(name),
  );
  const minify = { compress: false, mangle: false, format: { comments: false as const } };
  const jsc = { parser: { syntax: 'typescript' }, target: 'es2022', minify } as const;
  return files
    .sort()
    .map((name) => {
      const source = decodeText(readFileSync(join(folder, name)));
      return `${name}\n${transformSync(source, { jsc, minify: true }).code}`;
    })
    .join('\n');
}

/**
 * The parts whose code, together with that of the parts that they build on, is not in `seen`. Adds that code to `seen`.
 */
export function partsWithNewCode(parts: readonly string[], folders: PartFolders, seen: Set<string>): string[] {
  const code = Object.fromEntries(Object.entries(folders).map(([name, folder]) => [name, compiledCode(folder)]));
  const keyOf = (part: string): string => JSON.stringify([part, foldersUpTo(part, code, EDITION)]);
  const unseen = parts.filter((part) => !seen.has(keyOf(part)));
  for (const part of unseen) seen.add(keyOf(part));
  return unseen;
}
