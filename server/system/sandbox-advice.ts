/** Says what a machine needs for bubblewrap: see the feature `sandbox` of `System`. */
import { existsSync, readFileSync } from 'node:fs';

import type { System } from './system';

/** The command that installs a package, by the file of the package manager. */
const INSTALL_COMMANDS = [
  ['/usr/bin/apt', 'apt install'],
  ['/usr/bin/dnf', 'dnf install'],
  ['/usr/bin/zypper', 'zypper install'],
  ['/usr/bin/pacman', 'pacman -S'],
  ['/sbin/apk', 'apk add'],
] as const;

/** Docker, Podman, systemd and Kubernetes create these in a container. */
const CONTAINER_MARKS = ['/.dockerenv', '/run/.containerenv', '/run/systemd/container', '/run/secrets/kubernetes.io'];
const CONTAINER_ADVICE = [
  'A container must allow namespaces. With Docker, start it with these options:',
  ...['seccomp', 'apparmor', 'systempaths'].map((name) => `  --security-opt ${name}=unconfined`),
];

/** It is 1 on Ubuntu 24.04, where only a program with an AppArmor profile can use namespaces. */
const APPARMOR_SETTING = '/proc/sys/kernel/apparmor_restrict_unprivileged_userns';
const APPARMOR_ADVICE = [
  'AppArmor must allow bubblewrap to use namespaces:',
  '  sudo apt install apparmor-profiles',
  '  cd /usr/share/apparmor/extra-profiles',
  '  sudo install -m 0644 bwrap-userns-restrict /etc/apparmor.d/',
  '  sudo apparmor_parser -r /etc/apparmor.d/bwrap-userns-restrict',
];

/** The files of a machine. Tests fake them. */
export interface MachineFiles {
  exists(path: string): boolean;
  read(path: string): string;
}

const THESE_FILES: MachineFiles = { exists: existsSync, read: (path) => readFileSync(path, 'utf8') };

/**
 * The lines that tell the user how to get a working bubblewrap. Commands are indented.
 * @param isInstalled whether bubblewrap is there, but fails
 */
export function sandboxAdvice(system: System, isInstalled: boolean, files = THESE_FILES): readonly string[] {
  if (system.isWindows) return ['To get the sandbox, run TypeKV in WSL 2, and install bubblewrap there.'];
  if (system.whyNot('sandbox') !== undefined)
    return ['To get the sandbox, run TypeKV on Linux, for example in a virtual machine.'];
  const permission = permissionAdvice(files);
  if (isInstalled)
    return permission ?? ['The sandbox needs a current bubblewrap, and a kernel that allows user namespaces.'];
  const install = INSTALL_COMMANDS.find(([file]) => files.exists(file))?.[1];
  const command = install === undefined ? [] : [`  sudo ${install} bubblewrap`];
  return ['To get the sandbox, install the package bubblewrap.', ...command, ...(permission ?? [])];
}

function permissionAdvice(files: MachineFiles): readonly string[] | undefined {
  if (CONTAINER_MARKS.some((path) => files.exists(path))) return CONTAINER_ADVICE;
  return files.exists(APPARMOR_SETTING) && files.read(APPARMOR_SETTING).trim() === '1' ? APPARMOR_ADVICE : undefined;
}
