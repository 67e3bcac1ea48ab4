import { createHash } from 'node:crypto';

/** Longer keys are cut, so that paths stay short enough for every system. */
const KEY_LENGTH_MAX = 40;

/** Windows reserves these names for devices, so no folder can have one. */
const DEVICE = /^(?:con|prn|aux|nul|com\d|lpt\d)$/;

/**
 * A key for each submission: its name in lower-case ASCII letters, digits and `-`. Equal names get a suffix that is
 * derived from the submission's path, so that the keys stay the same in the next run, whichever other submissions that
 * run has.
 */
export function submissionKeys(
  submissions: readonly { readonly name: string; readonly source: string }[],
): readonly string[] {
  const names = submissions.map(({ name }) => plainName(name));
  const used = new Set<string>();
  return submissions.map(({ source }, i) => {
    const name = names[i]!;
    const isUnique = names.filter((other) => other === name).length === 1;
    let key = isUnique ? name : `${name}-${digest(source)}`;
    // If the same source was given twice, add a counter.
    for (let n = 2; used.has(key); n++) key = `${isUnique ? name : `${name}-${digest(source)}`}-${n}`;
    used.add(key);
    return key;
  });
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
