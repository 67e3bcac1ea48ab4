import { PARTS, type Part } from '#kit/parts';

import type { Place } from '../linked-text';

const KEY = 'typekv-playground-bookmark';

/** Where the student was. */
export interface Bookmark {
  /** The task's address in the playground: `#lab1/task-2`. */
  readonly hash: string;
  /** How far the task's text was scrolled, in pixels. */
  readonly scrollTop: number;
  readonly cursor: Place;
}

export function readBookmark(storage: Storage | undefined): Bookmark | undefined {
  return (JSON.parse(storage?.getItem(KEY) ?? 'null') as Bookmark | null) ?? undefined;
}

export function saveBookmark(storage: Storage | undefined, bookmark: Bookmark): void {
  try {
    storage?.setItem(KEY, JSON.stringify(bookmark));
  } catch {
    // The storage is full. The next visit begins at an earlier place.
  }
}

export function taskHash({ name }: Part, task: number): string {
  return `#${name}/task-${task}`;
}

/** Reads `#lab2ab/task-2`, `#lab2ab`, or the folder of a part, `#lab2a`. `undefined` if it names no part. */
export function parseHash(hash: string): { readonly part: Part; readonly task: number | undefined } | undefined {
  const [, named, task] = /^#(\w+)(?:\/task-(\d+))?/.exec(hash) ?? [];
  const part = PARTS.find(({ name, folder }) => name === named || folder === named);
  return part && { part, task: task === undefined ? undefined : Number(task) };
}
