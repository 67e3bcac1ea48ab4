/** Goal: the advice fits the machine. Method: fake its system and its files. */
import { sandboxAdvice } from './sandbox-advice';
import { System } from './system';

const APPARMOR = '/proc/sys/kernel/apparmor_restrict_unprivileged_userns';

test.each<[string, NodeJS.Platform, boolean, Record<string, string>, RegExp]>([
  ['macOS', 'darwin', false, {}, /on Linux/],
  ['Windows', 'win32', false, {}, /WSL 2/],
  ['Debian', 'linux', false, { '/usr/bin/apt': '' }, /sudo apt install bubblewrap$/],
  ['Fedora', 'linux', false, { '/usr/bin/dnf': '' }, /sudo dnf install bubblewrap$/],
  ['an unknown Linux', 'linux', false, {}, /the package bubblewrap.$/],
  ['Ubuntu', 'linux', false, { '/usr/bin/apt': '', [APPARMOR]: '1\n' }, /apt install bubblewrap\nAppArmor/],
  ['Ubuntu with bubblewrap', 'linux', true, { [APPARMOR]: '1\n' }, /^AppArmor/],
  ['Ubuntu without the restriction', 'linux', true, { [APPARMOR]: '0\n' }, /user namespaces.$/],
  ['a container on Ubuntu', 'linux', true, { '/.dockerenv': '', [APPARMOR]: '1\n' }, /^A container/],
])('%s gets its own advice', (_, platform, isInstalled, files, expected) => {
  const machine = { exists: (path: string) => path in files, read: (path: string) => files[path]! };
  expect(sandboxAdvice(new System(platform), isInstalled, machine).join('\n')).toMatch(expected);
});
