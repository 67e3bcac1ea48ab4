import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '#kit/decode-text';

/** The content of `control.json`: how other processes of this user reach the control API of a running cluster. */
export interface ControlFile {
  /** The port of the control API on 127.0.0.1. */
  readonly port: number;
  /** The token that every request must send as `Authorization: Bearer TOKEN`. */
  readonly token: string;
}

const fileIn = (directory: string): string => join(directory, 'control.json');

/** Replaces the file. Only this user can read it. */
export function writeControlFile(directory: string, content: ControlFile): void {
  const file = fileIn(directory);
  // Remove the file first, because `mode` applies only when a file is created.
  rmSync(file, { force: true });
  writeFileSync(file, `${JSON.stringify(content)}\n`, { mode: 0o600, flag: 'wx' });
}

/** Reads `control.json`. Returns `undefined` if no cluster runs in the directory, or if the file is incomplete. */
export function readControlFile(directory: string): ControlFile | undefined {
  try {
    const { port, token } = JSON.parse(decodeText(readFileSync(fileIn(directory)))) as Partial<ControlFile>;
    return typeof port === 'number' && typeof token === 'string' ? { port, token } : undefined;
  } catch {
    return undefined;
  }
}

export function removeControlFile(directory: string): void {
  rmSync(fileIn(directory), { force: true });
}
