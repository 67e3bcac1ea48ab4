import { createHash } from 'node:crypto';

import type { Identity, Student } from './student';

/** Longer keys are cut, so that paths stay short enough for every system. */
const KEY_LENGTH_MAX = 40;

/** Windows reserves these names for devices, so no folder can have one. */
const DEVICE = /^(?:con|prn|aux|nul|com\d|lpt\d)$/;

/**
 * A key for each student, in lower-case ASCII letters, digits and `-`: the name, and the id if the platform gives one.
 * Such a key stays the same in the next run, whatever the student and the others hand in. Only namesakes without an id
 * get a suffix, which is derived from where they were found.
 */
export function studentKeys(
  students: readonly (Identity & Pick<Partial<Student>, 'members' | 'attempts'>)[],
): readonly string[] {
  const keys = students.map((student) => [plainName(student.name), ...suffixOf(student)].join('-'));
  const used = new Set<string>();
  return students.map(({ attempts, email }, i) => {
    const isUnique = keys.indexOf(keys[i]!) === keys.lastIndexOf(keys[i]!);
    const base = isUnique ? keys[i]! : `${keys[i]}-${digest(email ?? attempts?.[0]?.source ?? '')}`;
    let key = base;
    for (let n = 2; used.has(key); n++) key = `${base}-${n}`;
    used.add(key);
    return key;
  });
}

function suffixOf({ name, id, email, members }: Identity & Pick<Student, 'members'>): readonly string[] {
  if (id !== undefined && /^[a-z0-9]{1,20}$/.test(id)) return id === name ? [] : [id];
  const identity = id ?? email?.toLowerCase() ?? members?.map((member) => member.email ?? member.id).join();
  return identity === undefined ? [] : [digest(identity)];
}

/**
 * Converts a name to ASCII. A name with letters of another alphabet gets a hash as a suffix, so that such names stay
 * distinct.
 */
function plainName(name: string): string {
  const latin = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const plain = latin
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, KEY_LENGTH_MAX)
    .replace(/^-+|-+$/g, '');
  const isComplete = !/[^\p{ASCII}]/u.test(latin) && latin.length <= KEY_LENGTH_MAX;
  return isComplete && plain !== '' && !DEVICE.test(plain) ? plain : [plain || 'submission', digest(name)].join('-');
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 6);
}
