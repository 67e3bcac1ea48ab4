/** One view of folders on disk, archives and commits. Nothing is read before it is needed. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { listWithLitter } from '#server/system/list-files';

import type { ArchiveEntry } from './archives/entry';

export interface TreeFile extends Pick<ArchiveEntry, 'size' | 'read'> {
  readonly kind: 'file' | 'link' | 'submodule';
  readonly name: string;
  /** Its path in messages. It continues through archives: `my-kv.zip/my-kv/package.json`. */
  readonly path: string;
}

export interface TreeFolder {
  readonly kind: 'folder';
  readonly name: string;
  readonly path: string;
  /** Where it is, unless it is in an archive or a commit. */
  readonly diskPath?: string;
  /** Sorted by name. Two files can have the same name. */
  children(): readonly TreeNode[];
}

export type TreeNode = TreeFile | TreeFolder;

export const foldersOf = (folder: TreeFolder): TreeFolder[] => folder.children().filter((n) => n.kind === 'folder');
export const filesOf = (folder: TreeFolder): TreeFile[] => folder.children().filter((n) => n.kind !== 'folder');

export function below(path: string, name: string): string {
  return path === '' ? name : `${path}/${name}`;
}

/** Links below `diskPath` are never followed, because they could lead to files of the instructor. */
export function diskNode(diskPath: string, name: string, path: string): TreeNode {
  return statSync(diskPath).isDirectory() ? diskFolder(diskPath, name, path) : diskFile(diskPath, name, path, 'file');
}

function diskFolder(diskPath: string, name: string, path: string): TreeFolder {
  let children: readonly TreeNode[] | undefined;
  const list = (): TreeNode[] =>
    listWithLitter(diskPath).map((entry) => {
      const about = [join(diskPath, entry.name), entry.name.normalize('NFC')] as const;
      if (entry.isDirectory()) return diskFolder(...about, below(path, about[1]));
      return diskFile(...about, below(path, about[1]), entry.isFile() ? 'file' : 'link');
    });
  return { kind: 'folder', name, path, diskPath, children: () => (children ??= list().sort(byName)) };
}

function diskFile(diskPath: string, name: string, path: string, kind: TreeFile['kind']): TreeFile {
  return {
    ...{ kind, name, path },
    get size() {
      return kind === 'file' ? statSync(diskPath).size : 0;
    },
    read: () => new Promise((resolve) => resolve(readFileSync(diskPath))),
  };
}

/** The folder that the entries of an archive or a commit form. */
export function entryFolder(entries: readonly ArchiveEntry[], name: string, path: string, depth = 0): TreeFolder {
  let children: readonly TreeNode[] | undefined;
  return { kind: 'folder', name, path, children: () => (children ??= entryNodes(entries, path, depth).sort(byName)) };
}

function entryNodes(entries: readonly ArchiveEntry[], path: string, depth: number): TreeNode[] {
  const folders = new Map<string, ArchiveEntry[]>();
  const counts = new Map<string, number>();
  const nodes: TreeNode[] = [];
  for (const entry of entries) {
    const name = entry.names[depth];
    if (name === undefined) continue;
    if (entry.kind === 'folder' || entry.names.length > depth + 1) {
      if (!folders.has(name)) folders.set(name, []);
      folders.get(name)!.push(entry);
    } else {
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      // The instructor must be able to name each of several entries with one path.
      nodes.push({ ...entry, kind: entry.kind, name, path: below(path, count === 1 ? name : `${name}#${count}`) });
    }
  }
  return [...nodes, ...[...folders].map(([name, inner]) => entryFolder(inner, name, below(path, name), depth + 1))];
}

function byName(left: TreeNode, right: TreeNode): number {
  return left.name < right.name ? -1 : Number(left.name > right.name);
}
