/**
 * The options for a shared queue. All users of a machine can read a command line, even that of a parent such as npx.
 * So the password comes only from a file.
 */
import { readFileSync } from 'node:fs';

import type { Option } from 'commander';

import { UsageError } from '#grader/usage-error';
import { decodeExactly } from '#kit/decode-text';

import type { OptionRules } from './option-rules';
import { instructorOption } from './options';

export interface QueueAddressFlags {
  readonly queue?: string;
  readonly queuePasswordFile?: string;
}

export const QUEUE_RULES: OptionRules<QueueAddressFlags> = {
  queue: () => false,
  queuePasswordFile: ({ queue }) => queue === undefined && 'without --queue',
};

/** @param purpose the words before "Redis or Valkey server" in the help */
export function queueOption(purpose: string): Option {
  return instructorOption('--queue <url>', `${purpose} Redis or Valkey server: redis://host:6379`).argParser(address);
}

export function queuePasswordOption(): Option {
  const option = instructorOption('--queue-password-file <file>', "a file with the password of the queue's server");
  return option.env('TYPEKV_QUEUE_PASSWORD_FILE');
}

/** @throws UsageError, because commander would repeat the text in the message of its own error */
function address(text: string): string {
  if (isAddressWithoutPassword(text)) return text;
  throw new UsageError(
    '--queue: expected the address of a Redis or Valkey server without a password, such as redis://host:6379 or ' +
      'redis://user@host:6379. Other users of this machine can read a command line. So put the password into a ' +
      'file, and name the file with --queue-password-file or TYPEKV_QUEUE_PASSWORD_FILE.',
  );
}

function isAddressWithoutPassword(text: string): boolean {
  try {
    const { protocol, hostname, username, password, pathname, search, searchParams, hash } = new URL(text);
    // This throws for a `%` without digits.
    decodeURIComponent(username);
    // ioredis takes each parameter as one of its options, such as `password` and `sentinelPassword`.
    if (password !== '' || [...searchParams.keys()].some((name) => /pass/i.test(name))) return false;
    // After an unescaped `/`, `?` or `#` in a password, its rest is in the path, the parameters or the fragment.
    return /^rediss?:$/.test(protocol) && hostname !== '' && /^\/?\d*$/.test(pathname) && !/[@#]/.test(search + hash);
  } catch {
    return false;
  }
}

/**
 * The address for the Redis client. It contains the password, so never print it or pass it to another process.
 * @throws UsageError if the file has no password
 */
export function addressWithPassword(queue: string, passwordFile: string | undefined): string {
  if (passwordFile === undefined) return queue;
  const url = new URL(queue);
  // If there is a password before the host, ioredis takes the user's name only from there.
  url.username ||= encodeURIComponent(url.searchParams.get('username') ?? '');
  url.password = encodeURIComponent(readPassword(passwordFile));
  return url.href;
}

/** Spaces belong to the password, but a byte-order mark and the line ending do not. */
function readPassword(file: string): string {
  let text: string;
  try {
    text = decodeExactly(readFileSync(file));
  } catch (error) {
    throw new UsageError(`--queue-password-file ${file} cannot be read: ${(error as Error).message}.`);
  }
  const [password, ...others] = text.split('\n').filter((line) => line !== '');
  if (password === undefined || others.length > 0)
    throw new UsageError(`--queue-password-file ${file}: expected one line, which has only the password.`);
  return password;
}
