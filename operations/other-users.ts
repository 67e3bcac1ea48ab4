/** What `cluster`, `serve` and `sql` share about other users of the machine. `UserGate` does the check itself. */
import { Option } from 'commander';

import { printError } from '#cli/print';
import { USER_GATE } from '#server/system/user-gate';

export function allowOtherUsersOption(): Option {
  return new Option(
    '--allow-other-users',
    'without a token, let every user of this machine read and write the data (default on Linux: only you and root)',
  );
}

/** The end of the sentence "--allow-other-users has no effect …". */
export const WITH_TOKEN = 'with a token, which admits every user who has it';

/** Call it once, at the start of a server that should admit only its own user. */
export async function warnIfUsersAreUnknown(): Promise<void> {
  const warning = await USER_GATE.prepare();
  if (warning !== undefined) printError(warning);
}
