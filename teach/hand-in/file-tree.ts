/** One view of folders on disk, archives and commits. Nothing is read before it is needed. */
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { listWithLitter } from '#server/system/list-files';

import type { ArchiveEntry } from './archives/entry';
import { inFile } from './archives/spool';
import { Unreadable } from './unreadable';

/** The search is recursive. Copies of a project inside each other, or a loop of links, make about 100 levels. */
const DEPTH_MAX = 300;

export interface TreeFile extends Pick<ArchiveEntry, 'size' | 'read'> {
  readonly kind: 'file' | 'link' | 'submodule';
  readonly name: string;
  /** Its path in messages. It continues through archives: `my-kv.zip/my-kv/package.json`. */
  readonly path: string;
  /** Where it is, unless it is in an archive or a commit. */
  readonly diskPath?: string;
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

/** @throws Unreadable if a folder with this path is nested too deeply to be listed */
function checkDepth(path: string): void {
  if (path.split('/').length > DEPTH_MAX) throw new Unreadable(`It is inside more than ${DEPTH_MAX} folders.`);
}

/** Links below `diskPath` are never followed, because they could lead to files of the instructor. */
export function diskNode(diskPath: string, name: string, path: string): TreeNode {
  return statSync(diskPath).isDirectory() ? diskFolder(diskPath, name, path) : diskFile(diskPath, name, path, 'file');
}

function diskFolder(diskPath: string, name: string, path: string): TreeFolder {
  let children: readonly TreeNode[] | undefined;
  const list = (): TreeNode[] => {
    checkDepth(path);
    return listWithLitter(diskPath).map((entry) => {
      const about = [join(diskPath, entry.name), entry.name.normalize('NFC')] as const;
      if (entry.isDirectory()) return diskFolder(...about, below(path, about[1]));
      return diskFile(...about, below(path, about[1]), entry.isFile() ? 'file' : 'link');
    });
  };
  return { kind: 'folder', name, path, diskPath, children: () => (children ??= list().sort(byName)) };
}

function diskFile(diskPath: string, name: string, path: string, kind: TreeFile['kind']): TreeFile {
  return {
    kind,
    name,
    path,
    diskPath,
    get size() {
      return kind === 'file' ? statSync(diskPath).size : 0;
    },
    read: (lengthMin) => new Promise((resolve) => resolve(readBeginning(diskPath, lengthMin))),
  };
}

function readBeginning(diskPath: string, length: number | undefined): Uint8Array {
  if (length === undefined) return readFileSync(diskPath);
  const descriptor = openSync(diskPath, 'r');
  try {
    return inFile(descriptor, { offset: 0, size: length }).slice(0, length);
  } finally {
    closeSync(descriptor);
  }
}

/** The folder that the entries of an archive or a commit form. */
export function entryFolder(entries: readonly ArchiveEntry[], name: string, path: string, depth = 0): TreeFolder {
  let children: readonly TreeNode[] | undefined;
  return { kind: 'folder', name, path, children: () => (children ??= entryNodes(entries, path, depth).sort(byName)) };
}

function entryNodes(entries: readonly ArchiveEntry[], path: string, depth: number): TreeNode[] {
  checkDepth(path);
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
