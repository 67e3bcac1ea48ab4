/** What `cluster`, `serve` and `sql` share about other users of the machine. `UserGate` does the check itself. */
import { Option } from 'commander';

import { discardFiles, makeTemporaryFolder } from '#server/system/files';

export function allowOtherUsersOption(): Option {
  return new Option(
    '--allow-other-users',
    'let every user of this machine read and write the data, without a token or password (default: only you and root)',
  );
}

/** The end of the sentence "--allow-other-users has no effect …". */
export const WITH_TOKEN = 'with a token, which admits every user who has it';

/** A private folder for the secret of a server that has no directory. It is deleted when the process exits. */
export function temporarySecretFolder(): string {
  const folder = makeTemporaryFolder('typekv-login-');
  process.once('exit', () => discardFiles(folder));
  return folder;
}
