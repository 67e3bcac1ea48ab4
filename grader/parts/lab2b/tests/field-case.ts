/**
 * Cases in which the fields of regions, commands, entries and messages have values that differ from each other. A
 * solution fails them if it drops, swaps or shortens a field that it only has to pass on.
 */
import { EPOCH_OFFSET } from '#grader/parts/scenarios/regions/settings';
import {
  ID_OFFSET,
  INDEX_OFFSET,
  KEY_PREFIX,
  TERM_OFFSET,
  VALUE_PREFIX,
  withPrefix,
} from '#grader/parts/scenarios/settings';
import { checkSame, printValue } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { printObject } from '#harness/scenario/print-object';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { type Peer, PeerRole } from '#kit/wire/meta';
import type { RaftRequestHeader } from '#kit/wire/raft-command';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import type { DescribeSubject } from '#harness/verdict/subject';

/** A peer whose log begins with a snapshot. Its methods build values from the settings of the run. */
export class FieldCase {
  readonly peer: FakePeer;
  /** A peer of the region on another store. */
  readonly other: Peer;

  constructor(
    readonly context: ScenarioContext,
    readonly store: ScriptedStore,
    private readonly property: Property,
  ) {
    this.other = { id: this.id(72), storeId: this.id(2), role: PeerRole.IncomingVoter };
    const learner = { id: this.id(73), storeId: this.id(3), role: PeerRole.Learner };
    const epochOffset = context.setting(EPOCH_OFFSET);
    this.peer = new FakePeer(this.id(17), {
      id: this.id(17),
      startKey: this.key('a'),
      endKey: this.key('z'),
      regionEpoch: { confVer: epochOffset + 21, version: epochOffset + 34 },
      peers: [learner, { id: this.id(71), storeId: 1 }, this.other],
    });
    this.peer.raft.startAfter(this.index(0));
    this.peer.raft.restore(
      this.other.id,
      this.term(2),
      { index: this.index(5), term: this.term(1) },
      this.value('data'),
    );
  }

  static async start(context: ScenarioContext, property: Property): Promise<FieldCase> {
    return new FieldCase(context, await ScriptedStore.start(context), property);
  }

  readonly id = (id: number): number => this.context.setting(ID_OFFSET) + id;
  readonly index = (index: number): number => this.context.setting(INDEX_OFFSET) + index;
  readonly term = (term: number): number => this.context.setting(TERM_OFFSET) + term;
  readonly key = (text: string): Uint8Array => withPrefix(this.context, KEY_PREFIX, bytesOf(text));
  readonly value = (text: string): Uint8Array => withPrefix(this.context, VALUE_PREFIX, bytesOf(text));

  header(term = this.peer.raft.term): RaftRequestHeader {
    const { regionId, self, region } = this.peer;
    return { regionId, peer: self, regionEpoch: region.regionEpoch, term };
  }

  handle(): Promise<void> {
    return this.store.handle(this.peer);
  }

  /** Compares an object field by field, and a list item by item, so that a message stays short. */
  expect(what: string, actual: unknown, expected: unknown, about?: DescribeSubject): void {
    if (isRecord(actual) && isRecord(expected)) {
      for (const name of new Set([...Object.keys(expected), ...Object.keys(actual)]))
        this.expect(
          Array.isArray(expected) ? `${what}[${name}]` : `${what}.${name}`,
          actual[name],
          expected[name],
          about,
        );
      return;
    }
    checkSame(actual, expected, this.property, {
      print: (value) => (value instanceof Uint8Array || value === undefined ? printValue(value) : printObject(value)),
      message: (wanted, found) => `${what}: expected ${wanted}, found ${found}.`,
      about,
    });
  }
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array);
}

/** A value of just above 1 MiB, which is a likely limit. */
export function largeValue(): Uint8Array {
  return new Uint8Array(2 ** 20 + 1).fill(0x76).fill(0xff, -1);
}
