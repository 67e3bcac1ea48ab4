import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { plainRegion } from '#grader/parts/scenarios/describe';
import { printRegion } from '#grader/parts/scenarios/store/read-disk';
import { compareValues } from '#harness/checkers/compare';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { withArticle } from '#harness/verdict/with-article';
import { concatBytes } from '#kit/bytes';
import { confVerOf, versionOf } from '#kit/store/region';
import type { RegionError } from '#kit/wire/error';
import type { Region, RegionEpoch } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import {
  addPeer,
  adminFor,
  compactTo,
  deleteFor,
  makeRegion,
  peerOf,
  putFor,
  readFor,
  removePeer,
  splitAt,
  transferTo,
} from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'region epoch';
const REGION = makeRegion();

interface Kind {
  readonly name: string;
  readonly command: RaftCmdRequest;
  /** Which fields of the epoch must match for this kind of command. */
  readonly version: boolean;
  readonly confVer: boolean;
  /** Whether a solution may instead compare both fields, the other one, or none. */
  readonly isOptional?: boolean;
}

/** The fields of the epoch whose difference justifies EpochNotMatch. */
export function comparedFields(kind: Kind): readonly ('version' | 'confVer')[] {
  return (['version', 'confVer'] as const).filter((field) => kind[field] || kind.isOptional);
}

/** The kinds of commands. All their keys are inside the region, so only the epoch can cause a rejection. */
export const KINDS: readonly Kind[] = [
  { name: 'put', command: putFor(REGION, 'e', '1'), version: true, confVer: false },
  { name: 'delete', command: deleteFor(REGION, 'e'), version: true, confVer: false },
  { name: 'read', command: readFor(REGION), version: true, confVer: false },
  { name: 'split', command: adminFor(REGION, splitAt('e', 8)), version: true, confVer: true },
  { name: 'addition of a peer', command: adminFor(REGION, addPeer(peerOf(7, 4))), version: true, confVer: true },
  { name: 'removal of a peer', command: adminFor(REGION, removePeer(peerOf(7, 3))), version: true, confVer: true },
  {
    name: 'transfer',
    command: adminFor(REGION, transferTo(peerOf(7, 2))),
    version: false,
    confVer: true,
    isOptional: true,
  },
  { name: 'compaction', command: adminFor(REGION, compactTo(9)), version: false, confVer: false },
];

/**
 * Epochs in which each field is older, equal, newer or much newer. They expose a solution that compares the sum of both
 * fields.
 */
const EPOCHS: readonly RegionEpoch[] = [3, 4, 5, 40].flatMap((version) =>
  [1, 5, 6, 7].map((confVer) => ({ version, confVer })),
);

export const epochNumbers = gradedTest('lab3b', 'epoch-numbers', {
  ...VARIED_DEFAULTS,
  title: 'A command with a wrong version or confVer is refused, but only if the command depends on that number',
  points: 2,
  references: '',
  docsAnchor: 'epochs',
  cases: () => [
    testCase('A command is refused if a number that it depends on differs', everyKind),
    testCase('A command without an epoch is refused if it depends on a number', withoutEpoch),
  ],
});

async function everyKind(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  // The commands have the key "e". A long start key begins with "a", and a long end key must begin after "e".
  const endKey = concatBytes(REGION.endKey, values.key(REGION.endKey).subarray(1));
  const region = { ...values.region(REGION), endKey };
  const current = region.regionEpoch!;
  // These epochs are equal to the current one in their lower 32 bits.
  const far = [
    { ...current, version: current.version + 2 ** 32 },
    { ...current, confVer: current.confVer + 2 ** 32 },
  ];
  const epochs = [current, ...EPOCHS.map((epoch) => values.epoch(epoch)), ...far];
  // `KINDS` says which numbers each command depends on. A transfer may also be accepted with a wrong epoch.
  for (const kind of KINDS) for (const epoch of epochs) expectChecked(store, region, kind, epoch);
}

/** A client can leave out the epoch. Then both numbers are 0, and differ from those of every region. */
async function withoutEpoch(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  // A transfer may also be accepted, because no other peer checks it.
  for (const kind of KINDS) expectChecked(store, REGION, kind, undefined);
}

function expectChecked(store: RegionStore, region: Region, kind: Kind, regionEpoch: RegionEpoch | undefined): void {
  const { version, confVer } = regionEpoch ?? { version: 0, confVer: 0 };
  const isOutdated = comparedFields(kind).some((field) => (regionEpoch?.[field] ?? 0) !== region.regionEpoch![field]);
  const epoch = regionEpoch === undefined ? 'no epoch' : `version ${version} and confVer ${confVer}`;
  const command = { ...kind.command, header: { ...kind.command.header!, regionId: region.id, regionEpoch } };
  expectAnswer(store, region, { ...kind, name: `${kind.name} with ${epoch}`, command }, isOutdated);
}

function expectAnswer(store: RegionStore, region: Region, kind: Kind, isOutdated: boolean): void {
  const { name, command, isOptional } = kind;
  const refused = store.checkEpoch(region, command);
  const fields = comparedFields(kind).map((field) => `the ${field}`);
  const numbers = fields.join(' and ') || 'no number';
  const what =
    `The region has version ${versionOf(region)} and confVer ${confVerOf(region)}. ` +
    `${withArticle(name, 'A')}, which ${isOptional ? 'may depend' : 'depends'} on ${numbers}`;
  if (isOptional && refused === undefined) return;
  if (!isOutdated)
    return check(
      refused === undefined,
      PROPERTY,
      () => `${what}. Expected that it is valid, found "${refused?.message}".`,
      () => ({ comparison: compareValues('valid', refused?.message) }),
    );
  check(
    refused?.epochNotMatch !== undefined,
    PROPERTY,
    () =>
      `${what}. Expected EpochNotMatch, found ${refused === undefined ? 'that it is valid' : `"${refused.message}"`}.`,
    () => ({
      comparison: compareValues('EpochNotMatch', refused?.message ?? 'valid'),
      unsafe: acceptsStaleCommand(region, kind, refused),
    }),
  );
  checkSame(refused.epochNotMatch.currentRegions.map(plainRegion), [region], PROPERTY, {
    print: (regions) =>
      regions.map(printRegion).join('; ') || 'EpochNotMatch without a region: currentRegions is empty',
    message: (wanted, found) => `${what}. Expected EpochNotMatch with the current region ${wanted}, found ${found}.`,
  });
}

/** A stale command is for an earlier state of the region. A later epoch only shows that this peer is behind. */
function acceptsStaleCommand(region: Region, { command, version, confVer }: Kind, refused?: RegionError): boolean {
  const sent = command.header?.regionEpoch;
  if (refused !== undefined || sent === undefined) return false;
  // Only this course refuses a change of peers after a split. TiKV safely applies it to the half that keeps the id.
  const needsVersion = version && command.adminRequest?.cmdType !== AdminCmdType.ChangePeer;
  return (needsVersion && sent.version < versionOf(region)) || (confVer && sent.confVer < confVerOf(region));
}
