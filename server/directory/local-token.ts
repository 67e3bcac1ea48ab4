/**
 * The token of a server without TLS, on a system that does not tell who connects. It is in a private file of the
 * server's directory, so a client that has it has shown that it may read the data there.
 */
import { randomBytes } from 'node:crypto';
import { accessSync, constants, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import { LOCAL_TOKEN_NAME } from '#server/grpc/security';
import { withRemedy } from '#server/leveldb/level-error';
import { ClusterError } from '#server/system/cluster-error';
import { writeDurably } from '#server/system/files';
import { makePrivateFolder, PRIVATE_FILE_MODE, restrictToOwner } from '#server/system/private-files';

export function newToken(): string {
  return randomBytes(16).toString('hex');
}

/**
 * The absolute path of a directory's token.
 * @returns `undefined` if there is none, or if this user may not read it. The server may still admit this user
 */
export function findLocalToken(directory: string): string | undefined {
  const file = resolve(directory, LOCAL_TOKEN_NAME);
  try {
    accessSync(file, constants.R_OK);
    return file;
  } catch {
    return undefined;
  }
}

/**
 * Keeps the token that a directory has, so that running clients and other directories stay valid, or makes a new one.
 * @returns the absolute path of its file
 * @throws ClusterError if the directory cannot be written to
 */
export function ensureLocalToken(directory: string): string {
  const file = findLocalToken(directory);
  if (file === undefined) return writeLocalToken(directory, newToken());
  // A copy from a backup may have lost its permissions.
  restrictToOwner(file);
  return file;
}

/**
 * @returns the absolute path of the file
 * @throws ClusterError if the directory cannot be written to
 */
export function writeLocalToken(directory: string, token: string): string {
  const file = resolve(directory, LOCAL_TOKEN_NAME);
  writeSecret(file, `${token}\n`);
  return file;
}

/** Replaces a file with one that only this user can read. @throws ClusterError */
export function writeSecret(file: string, text: string): void {
  const temporary = `${file}.${process.pid}.new`;
  try {
    makePrivateFolder(dirname(file));
    // The mode applies only when a file is created.
    rmSync(temporary, { force: true });
    writeDurably(file, text, { temporary, mode: PRIVATE_FILE_MODE });
  } catch (error) {
    throw new ClusterError(withRemedy(`${file} cannot be written: ${(error as Error).message}`));
  }
}
