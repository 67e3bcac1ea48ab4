/** Opens a folder of `class` together with the record of its rows, whichever version has written it. */
import { dirname, join } from 'node:path';

import { readRecord } from '#teach/class/class-folder';
import type { Student } from '#teach/class/downloads/student';
import { CLASS_FILE, readClassResults } from '#teach/class/read-results';
import { CLASS_RECORD, CLASS_RECORD_SHAPE, type ClassRecord, type SavedClass } from '#teach/class/regrade/saved-class';
import type { ClassResults, SubmissionResult } from '#teach/class/results';

import { withPlatformId } from './platform-id';

/** @throws UsageError */
export function readSavedClass(folder: string): SavedClass {
  return readWithRecord('--out', join(folder, CLASS_FILE));
}

/** Reads a `class.json`, and the record beside it if there is one. @throws UsageError */
export function readWithRecord(option: '--out' | '--since', classFile: string): SavedClass {
  const results = readClassResults(option, classFile);
  return convertRecord(results, readRecord(dirname(classFile), CLASS_RECORD, CLASS_RECORD_SHAPE));
}

/**
 * Joins the results with their record. Versions up to 0.2.0 wrote no record. Versions 0.3.0 to 0.5.0 recorded no
 * version of a row, and only a hash of its rules. So their rules are known only if they had no course file.
 */
export function convertRecord(results: ClassResults, record: ClassRecord | undefined): SavedClass {
  const records = new Map(Object.entries(record?.rows ?? {}));
  const handedIn = results.submissions.filter(({ state }) => state !== 'missing');
  // `class.json` has the version of the last run. It is that of each row only if one TypeKV has graded all of them.
  const isOfOneTypekv = new Set([...records.values()].map(({ typekv }) => typekv)).size <= 1;
  const version = isOfOneTypekv ? results.version : undefined;
  const rules = results.possibleScore === undefined ? {} : undefined;
  return {
    results,
    repositories: record?.repositories ?? [],
    removed: record?.removed ?? [],
    options: record?.options ?? (handedIn.length < results.submissions.length ? ['--roster'] : []),
    ownTests: {
      ownTestsHash: results.assignment?.ownTestsHash,
      ownSourcesHash: record?.ownSourcesHash,
      // Version 0.4.0 made other stubs of an own lab, and did not record the hash of their sources.
      mayHaveOtherStubs: results.version === '0.4.0',
    },
    rows: handedIn.map((result) => {
      const row = records.get(result.key) ?? { student: studentOf(result) };
      return row.rules === undefined ? { ...row, rules, version, result } : { ...row, result };
    }),
  };
}

function studentOf(row: SubmissionResult): Student {
  const { name, id, email, login, platform, members, source, repository } = withPlatformId(row);
  const items =
    repository === undefined
      ? []
      : [{ kind: 'repository' as const, address: repository.address, isFromStudent: false, source }];
  return { name, id, email, login, platform, members, notes: [], attempts: [{ items, source }] };
}
