import { checkSame } from '#harness/scenario/check';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import type { Entry } from '#kit/wire/raft';

import { areSameEntries, copyEntries, printEntries } from './read-log';

/** The arrays that were passed to or returned by the functions of log.ts, each with its content at that time. */
export class KeptArrays {
  private readonly kept: { readonly what: string; readonly entries: readonly Entry[]; readonly content: Entry[] }[] =
    [];

  /** @param what continues "the array": `passed to append` */
  add(what: string, entries: readonly Entry[]): void {
    this.kept.push({ what, entries, content: copyEntries(entries) });
  }

  /** Checks that no call has modified an array that an earlier call received or returned. */
  check(notes: SubjectNotes): void {
    for (const { what, entries, content } of this.kept) {
      if (areSameEntries(entries, content)) continue;
      notes.result(() => `the array ${what} has changed since`);
      checkSame(entries, content, 'log', {
        print: printEntries,
        message: (expected, found) =>
          `The array ${what} had these entries: ${expected}. ` +
          'Expected that later calls do not change it, because a message may hold it; ' +
          `found: ${found}. Is it the array of the log?`,
      });
    }
  }
}
