/** Reads the processor time of a process and its descendants. It needs Linux. */
import { readFileSync } from 'node:fs';

/** The unit of the times in `/proc/PID/stat`. */
export const TICKS_PER_SECOND = 100;

/** Notes the user and system time of a process and of its descendants, by their ids. See `proc_pid_stat(5)`. */
export function sampleTree(pid: number, ticks: Map<number, number>): void {
  const stat = readOfProcess(pid, 'stat');
  if (stat === '') return;
  // The second field is the program's name in parentheses, and can contain spaces. The times are fields 14 and 15.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  ticks.set(pid, Number(fields[11]) + Number(fields[12]));
  for (const child of readOfProcess(pid, `task/${pid}/children`).split(' '))
    if (child !== '') sampleTree(Number(child), ticks);
}

/** Empty if the process has ended. */
function readOfProcess(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}
