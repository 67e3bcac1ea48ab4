import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { ALL_FIELDS, CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { printObject } from '#harness/scenario/print-object';
import type { WriteOperation } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { makeEntry } from '#kit/raft/message';
import { AdminCmdType, CmdType, type RaftCmdRequest, type RaftCmdResponse } from '#kit/wire/raft-command';
import { adminCommand } from '#kit/store/command';
import {
  deleteOperation,
  header,
  putOperation,
  readRequest,
  writeRequest,
} from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { printRegion } from '#grader/parts/scenarios/store/read-disk';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { answersClusterCommands, answersWithEveryField } from './command-fields';
import { FIELD_SETTINGS } from './settings';

const PROPERTY = 'complete answers';

export const completeAnswers = gradedTest('lab2b', 'complete-answers', {
  ...SCRIPTED_DEFAULTS,
  title:
    'An answer has the term of its entry, and one response per request. Only the answer to a read comes with a reader',
  points: 1,
  settings: [...FIELD_SETTINGS, CLUSTER_INPUTS],
  references: paper('section 8'),
  docsAnchor: 'requests',
  casesAreParts: false,
  cases: () => [
    testCase("An answer has its entry's term, all responses, and a reader only for a read", answersInLaterTerm),
    testCase('Commands and their answers keep all of their fields', answersWithEveryField, { onlyWith: ALL_FIELDS }),
    testCase('A change of peers is applied, even if it has no header or removes this peer', answersClusterCommands, {
      onlyWith: CLUSTER_INPUTS,
    }),
  ],
});

/** The leader of term 3 proposes each kind of command, and applies them as a follower in term 4. */
async function answersInLaterTerm(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peer = new FakePeer(1);
  peer.raft.lead(3);
  peer.onAdmin = (_, { header: found }) => {
    check(
      found?.regionEpoch?.version === header().regionEpoch!.version,
      PROPERTY,
      () =>
        'A command was proposed. Expected the same command with its header in the log, found the header ' +
        `${printObject(found)}.`,
    );
    return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} } };
  };
  const commands = [...COMMANDS, puts(context.inputs.first('operations', MANY)), LAST].map(
    (command) => new Command(store, peer, command),
  );
  // Handle the ready, so that these entries are sent. A later read then cannot share one of them.
  await store.handle(peer);
  // Propose one more read. A leader of a later term overwrites its entry before the entries are applied.
  const lost = new Command(store, peer, {
    what: 'A read whose entry was replaced',
    request: readRequest(),
    types: [],
  });
  await store.handle(peer);
  const { term, index } = { term: 4, index: peer.raft.entries.length };
  peer.raft.follow(peer.on(2), term, [makeEntry(term, index), makeEntry(term, index + 1)]);
  peer.raft.commit();
  await store.handle(peer);
  for (const command of commands) command.expectComplete(peer);
  // Any answer without a reader is accepted here, and so is no answer. Other tests check the refusal.
  lost.expectNoReader();
  const { engine } = store;
  check(
    engine.openReaders === 0,
    PROPERTY,
    () => `All readers of answers were closed. Expected no open reader, found ${engine.describeOpenReaders()}.`,
    () => engine.leak(),
  );
}

interface CommandUnderTest {
  readonly what: string;
  readonly request: RaftCmdRequest;
  /** The types of the expected responses. */
  readonly types: readonly CmdType[];
}

/** Enough operations to exceed any limit that a solution is likely to have for one response. */
const MANY = Array.from({ length: 1_100 }, () => putOperation('moon', 'Io'));

const COMMANDS: readonly CommandUnderTest[] = [
  { what: 'A put', request: writeRequest(putOperation('moon', 'Io')), types: [CmdType.Put] },
  {
    what: 'Two puts and a delete',
    request: writeRequest(putOperation('a', '1'), putOperation('b', '2'), deleteOperation('a')),
    types: [CmdType.Put, CmdType.Put, CmdType.Delete],
  },
  { what: 'A read', request: readRequest(), types: [CmdType.Snap] },
  {
    what: 'A delete and a put',
    request: writeRequest(deleteOperation('moon'), putOperation('moon', '')),
    types: [CmdType.Delete, CmdType.Put],
  },
  {
    what: 'An admin command',
    request: adminCommand(header(), {
      cmdType: AdminCmdType.CompactLog,
      compactLog: { compactIndex: 1, compactTerm: 3 },
    }),
    types: [],
  },
];

const LAST: CommandUnderTest = {
  what: 'A delete',
  request: writeRequest(deleteOperation('b')),
  types: [CmdType.Delete],
};

function puts(operations: readonly WriteOperation[]): CommandUnderTest {
  const what = `A command with ${quantity(operations.length, 'put')}`;
  return { what, request: writeRequest(...operations), types: operations.map(() => CmdType.Put) };
}

class Command {
  private readonly callback: FakeCallback;

  constructor(
    store: ScriptedStore,
    peer: FakePeer,
    private readonly command: CommandUnderTest,
  ) {
    this.callback = store.propose(peer, command.request, command.what);
  }

  expectComplete(peer: FakePeer): void {
    this.callback.expectDone('its entry of term 3 is committed and applied');
    const { response } = this.callback.last!;
    const { what, request, types } = this.command;
    const term = response.header?.currentTerm;
    check(
      term === 3,
      PROPERTY,
      () => `${what}: its entry is of term 3, and the node is in term 4. Expected term 3 in the answer, found ${term}.`,
    );
    const responded = response.responses.map(({ cmdType }) => cmdType);
    checkSame<readonly CmdType[]>(responded, types, PROPERTY, {
      print: printTypes,
      message: (expected, found) => `${what}: expected the responses ${expected}, found ${found}.`,
    });
    if (types.includes(CmdType.Snap)) return this.expectRead(peer, response);
    this.expectNoReader();
    const result = response.adminResponse?.cmdType;
    const expectedResult = request.adminRequest?.cmdType;
    check(
      result === expectedResult,
      PROPERTY,
      () =>
        `${what}: expected ` +
        `${expectedResult === undefined ? 'no result of applyAdmin' : 'the result of applyAdmin'} in the answer, ` +
        `found ${printObject(response.adminResponse)}.`,
    );
  }

  private expectRead({ region }: FakePeer, { responses }: RaftCmdResponse): void {
    const { what } = this.command;
    check(this.callback.last!.hasReader, PROPERTY, () => `${what}: expected a reader in the answer, found none.`);
    checkSame(responses[0]?.snap?.region, region, PROPERTY, {
      print: (read) => (read === undefined ? 'none' : printRegion(read)),
      message: (expected, found) => `${what}: expected the region ${expected} in the response, found ${found}.`,
    });
  }

  /** Checks that the answer came without a reader. The caller would not close it, so it would leak. */
  expectNoReader(): void {
    const { what } = this.command;
    check(
      this.callback.last?.hasReader !== true,
      PROPERTY,
      () => `${what}: expected an answer without a reader, found a reader.`,
    );
  }
}

const TYPES_SHOWN = 10;

function printTypes(types: readonly CmdType[]): string {
  const names = types.map((type) => CmdType[type]);
  if (names.length > TYPES_SHOWN) return `${names.length} times ${[...new Set(names)].join(' or ')}`;
  return names.join(', ') || 'none';
}
