import { spawnSync } from 'node:child_process';
import v8 from 'node:v8';

import { tuneForServing } from './tune-v8';

test('V8 knows the options for servers', () => {
  const setFlags = jest.spyOn(v8, 'setFlagsFromString').mockImplementation(() => undefined);
  tuneForServing();
  const flags = setFlags.mock.calls.flat();
  expect(flags).not.toEqual([]);
  // A running process only prints a warning about an unknown option, but Node refuses to start with one.
  const { status, stderr } = spawnSync(process.execPath, [...flags, '-e', ''], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
