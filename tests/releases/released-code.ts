/** Many releases have the same solution. Their tests compare its code, so that they grade each solution only once. */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { transformSync } from '@swc/core';
import { type AnyNode, parse } from 'acorn';

import { EDITION } from '#grader/catalogue/course';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PartFolders } from '#grader/worker/task';

/** Releases share most of their files, so each source text is compiled only once. */
const hashBySource = new Map<string, string>();

/** The hashes of the code of a part, without comments, types, layout and optional braces. */
export function compiledCode(folder: string): string {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /(?<!\.test)\.ts$/.test(name),
  );
  return files
    .sort()
    .map((name) => {
      const source = readFileSync(join(folder, name), 'utf8');
      if (!hashBySource.has(source)) hashBySource.set(source, hashSyntax(source));
      return `${name} ${hashBySource.get(source)!}`;
    })
    .join('\n');
}

function hashSyntax(source: string): string {
  const { code } = transformSync(source, { jsc: { parser: { syntax: 'typescript' }, target: 'es2022' }, minify: true });
  const tree = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  return createHash('sha256').update(JSON.stringify(tree, withoutLayout)).digest('hex');
}

/** Leaves out positions, and replaces a block that has only one statement with that statement. */
function withoutLayout(key: string, value: AnyNode | bigint | null | undefined): unknown {
  if (key === 'start' || key === 'end') return undefined;
  if (typeof value === 'bigint') return String(value);
  return value?.type === 'BlockStatement' && value.body.length === 1 ? value.body[0] : value;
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
