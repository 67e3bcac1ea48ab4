import type { QueueAddressFlags } from '#cli/queue-options';
import type { SandboxFlags } from '#cli/sandbox-options';

/** The options of `npx typekv exam`, for a class and for practice. */
export interface ExamFlags extends QueueAddressFlags, SandboxFlags {
  readonly practice?: boolean;
  readonly out?: string;
  readonly parts?: string;
  readonly seed?: number;
  readonly student?: string;
  readonly earlier?: string;
  readonly solution: string;
  readonly assume?: string;
  readonly open: boolean;
  readonly workers?: number;
  readonly minutes?: number;
}

/** The names in the value of an option with a comma-separated list. */
export function namesIn(list = ''): string[] {
  return list.split(',').filter((name) => name !== '');
}
