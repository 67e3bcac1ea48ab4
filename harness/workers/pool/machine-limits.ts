/**
 * A child checks the limits of its machine before its first task. If it reached one during a task, nobody could tell
 * whether the machine or the solution is the cause.
 */
import { closeSync, openSync } from 'node:fs';

import { SYSTEM_CALLS, type SystemCalls } from '#server/system/system-calls';

/** What a task needs beside the old generation of its heap: the young generation, and the compiler. */
const OTHER_MEGABYTES = 300;
/** What a task needs for reading files, and for a test on real sockets. */
const SPARE_DESCRIPTORS = 12;

/** The names in `/proc/self/limits` and `/proc/self/status`. Only Linux has these files. */
const MEMORY_LIMITS = [
  { limit: 'address space', use: 'VmSize', option: '-v' },
  { limit: 'data size', use: 'VmData', option: '-d' },
];

/** @throws if a limit keeps this process from filling a heap of this size */
export function checkMemoryLimits(heapMegabytes: number, calls: Pick<SystemCalls, 'read'> = SYSTEM_CALLS): void {
  const readNumber = (file: string, name: string): number =>
    Number(new RegExp(`^${name}\\s+(\\d+)`, 'm').exec(calls.read(`/proc/self/${file}`) ?? '')?.[1]);
  for (const { limit, use, option } of MEMORY_LIMITS) {
    // Without a limit this is NaN, so the comparison is false.
    const allowed = Math.floor(readNumber('limits', `Max ${limit}`) / 1024 ** 2);
    const needed = Math.ceil(readNumber('status', `${use}:`) / 1024) + heapMegabytes + OTHER_MEGABYTES;
    if (allowed < needed)
      throw new Error(`The limit of the ${limit} (ulimit ${option}) is ${allowed} MB, but a test needs ${needed} MB.`);
  }
}

/** @throws if this process can open too few files */
export function checkOpenFiles(): void {
  const descriptors = Array.from({ length: SPARE_DESCRIPTORS }, () => openSync(__filename, 'r'));
  for (const descriptor of descriptors) closeSync(descriptor);
}
