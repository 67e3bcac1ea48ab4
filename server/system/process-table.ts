/** Reads the list of processes: from `/proc` on Linux, and from `ps` on macOS, which has no `/proc`. */
import type { SystemCalls } from './system-calls';

export interface ProcessEntry {
  readonly id: number;
  readonly parent: number;
  readonly residentBytes: number;
}

const KIBIBYTE = 1_024;

/** Lists the processes from `/proc`; `undefined` if it is not mounted. */
export function processesInProc(calls: SystemCalls): readonly ProcessEntry[] | undefined {
  const ids = (calls.list('/proc') ?? []).filter((name) => /^\d+$/.test(name));
  if (ids.length === 0) return undefined;
  return ids.flatMap((id) => {
    const status = calls.read(`/proc/${id}/status`) ?? '';
    const parent = field(status, 'PPid');
    // A process that has just ended has no status file. Zombies and kernel threads have no VmRSS.
    return parent === undefined
      ? []
      : [{ id: Number(id), parent, residentBytes: (field(status, 'VmRSS') ?? 0) * KIBIBYTE }];
  });
}

export function peakBytesInProc(calls: SystemCalls, pid: number): number | undefined {
  const kibibytes = field(calls.read(`/proc/${pid}/status`) ?? '', 'VmHWM');
  return kibibytes === undefined ? undefined : kibibytes * KIBIBYTE;
}

function field(status: string, name: string): number | undefined {
  const digits = new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Lists the processes with `ps`; `undefined` if it fails. Each column needs its own `-o`, because POSIX takes all text
 * after `=` as the heading.
 */
export function processesOfPs(calls: SystemCalls): readonly ProcessEntry[] | undefined {
  const output = calls.run('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'rss=']) ?? '';
  const entries = Array.from(output.matchAll(/^ *(\d+) +(\d+) +(\d+) *$/gm), ([, id, parent, kibibytes]) => ({
    id: Number(id),
    parent: Number(parent),
    residentBytes: Number(kibibytes) * KIBIBYTE,
  }));
  return entries.length === 0 ? undefined : entries;
}
