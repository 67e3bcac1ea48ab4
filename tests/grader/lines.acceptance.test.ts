/**
 * The run that explains a failure names the lines of the solution. These tests run real graded tests with the reference
 * solution, or with a copy that has one change, and read the notes.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { referenceFiles } from '#grader/mutants/inject-mutant';
import { PROJECT_ROOT } from '#grader/root';
import { loaderFor } from '#grader/worker/run-task';
import { runScenario } from '#harness/scenario/run-scenario';
import { traceWithLines } from '#harness/scenario/trace-with-lines';
import type { CodeSource } from '#harness/simulation/code-source';
import { type TraceEvent, ofKind } from '#harness/trace/trace';
import type { MessageLines } from '#harness/trace/vocabulary';
import { lengthenStacks } from '#harness/workers/lockdown';
import { PART_FOLDERS } from '#kit/parts';
import { writeFiles } from '#server/system/files';

const home = mkdtempSync(join(tmpdir(), 'typekv-lines-'));
beforeAll(lengthenStacks);
afterAll(() => rmSync(home, { recursive: true }));

const FOLDERS = Object.fromEntries(PART_FOLDERS.map((part) => [part, join(PROJECT_ROOT, 'reference', part)]));
const REFERENCE = loaderFor(FOLDERS, EDITION);

/** A solution with a copy of lab2a, in which `from` is replaced with `to`. Its other parts are the reference's. */
function changedElection(from: string, to: string, helper = ''): CodeSource {
  const folder = mkdtempSync(join(home, 'solution-'));
  const files = new Map([...referenceFiles()].filter(([path]) => path.startsWith('reference/lab2a/')));
  const election = files.get('reference/lab2a/election.ts')!;
  expect(election).toContain(from);
  files.set('reference/lab2a/election.ts', election.replace(from, to)).set('reference/helper.ts', helper);
  writeFiles(folder, files);
  return loaderFor({ ...FOLDERS, lab2a: join(folder, 'reference', 'lab2a') }, EDITION);
}

/** The trace with lines. Expects that the run has the same verdict and hash without kept events. */
async function watchedTrace(id: string, code: CodeSource = REFERENCE): Promise<readonly TraceEvent[]> {
  const graded = testById(id, EDITION) as SimulatedTest;
  const bare = await runScenario(graded, { seed: 1, code, keepEvents: false });
  const { traceHash, failure, trace } = await runScenario(graded, {
    seed: 1,
    code,
    keepEvents: true,
    linesFrom: Infinity,
  });
  expect([traceHash, failure?.property]).toEqual([bare.traceHash, bare.failure?.property]);
  return trace;
}

/** The lines of the first event of a kind that has these fields. */
function first(
  trace: readonly TraceEvent[],
  kind: 'write' | 'get' | 'send' | 'output',
  fields = {},
): MessageLines | undefined {
  const matches = (data: object): boolean =>
    Object.entries(fields).every(([name, value]) => Reflect.get(data, name) === value);
  return ofKind(trace, kind).find(({ data }) => matches(data))?.data;
}

// The other tests run labs 1, 2aa, 2b, 4a and 4b.
test.each([
  ...['lab2ab/proposals', 'lab2ac/ready-holds-what-is-new', 'lab2c/snapshot-restores', 'lab3a/add-member'],
  ...['lab3b/transfer-command', 'lab3c/same-epoch', 'lab4c/scan-locks', 'lab5a/ask-first', 'lab5b/read-after-round'],
  ...['lab5c/majorities', 'lab6a/numbers-in-keys', 'lab6b/order-of-states', 'lab6c/few-reads'],
  ...['lab7a/simple-crashes', 'lab7c/commits'],
])('the reference solution runs %s the same when it is watched', async (id) => {
  expect(await watchedTrace(id)).not.toEqual([]);
});

test('a write names its line, and a read in an anonymous function names the function around it', async () => {
  const trace = await watchedTrace('lab1/put-then-get');
  const { line, by, callerBy } = first(trace, 'write')!;
  const [file, number] = String(line).split(':');
  expect(referenceFiles().get(file!)!.split('\n')[Number(number) - 1]).toContain('sync: true');
  expect([by, callerBy]).toEqual(['write', 'rawPut']);
  expect(first(trace, 'get')).toMatchObject({ by: 'rawGet' });
});

test('in a store, a message names the function that has queued it, and the one that has sent it', async () => {
  const trace = await watchedTrace('lab2b/follower-refuses');
  expect(first(trace, 'send', { type: 'vote' })).toMatchObject({ by: 'campaign', sentBy: 'handleReadies' });
  expect(first(trace, 'send', { type: 'append' })).toMatchObject({ by: 'sendAppend' });
});

test('the write of a transaction names the line that has asked for it', async () => {
  expect(first(await watchedTrace('lab4b/prewrite-locks'), 'write', { by: 'kvPrewrite' })).toBeDefined();
});

/** A solution whose `campaign` queues a message through a function of another file, with this body. */
function sendingThrough(body: string): CodeSource {
  return changedElection(
    'export function campaign(state: RaftState): void {\n',
    "import { send } from '../helper';\n$&  send(state.messages, makeMessage(MessageType.MsgAppendResponse, 2, {}));\n",
    `export const send = (messages: object[], message: object) => {\n  ${body}\n};`,
  );
}

test('a helper file is named, and a part of the reference that the solution only assumes is not', async () => {
  const trace = await watchedTrace('lab2b/follower-refuses', sendingThrough('if (message) messages.push(message);'));
  expect(first(trace, 'send', { by: 'send' })?.line).toMatch(/\/helper\.ts:2$/);
  const lines = trace.map(({ data }) => (data as MessageLines).line);
  expect(lines.filter((line) => line?.startsWith('reference/'))).toEqual([]);
});

test('no error shows a solution the source of a part that it assumes', async () => {
  const printing = `
    for (const each of Object.values(require('#labs/lab2b/handle-readies')))
      try { Symbol.keyFor(each); } catch (error) { console.log(error.message.replace(/\\s+/g, ' ')); }`;
  const trace = await watchedTrace('lab2aa/one-vote', changedElection('  state.votes.clear();', `${printing}$&`));
  expect(first(trace, 'output')?.line).toMatch(/^(?:async|function) \.\.\.<omitted>\.\.\. } is not a symbol$/);
});

test('the caller of a helper that decides nothing is named instead of the helper', async () => {
  const trace = await watchedTrace('lab2b/follower-refuses', sendingThrough('messages.push(message);'));
  expect(first(trace, 'send', { type: 'append response' })).toMatchObject({ by: 'campaign' });
});

test('a solution that prints, clones and spreads its state sees the same when it is watched', async () => {
  const printing = `
    console.log(state, { ...state.log }, structuredClone([state.log, state.progress]), Object.keys(state.messages));
    console.log('%o %j', [state.progress, state.votes], state.log);`;
  const trace = await watchedTrace('lab2aa/one-vote', changedElection('  state.votes.clear();', `${printing}$&`));
  expect(first(trace, 'output')?.line).toContain('term: 0');
});

test('a solution that notices the watchers keeps the trace of its unwatched run', async () => {
  const noticing = "console.log('value' in Object.getOwnPropertyDescriptor(state, 'messages')!);";
  const code = changedElection('  state.votes.clear();', `${noticing}$&`);
  const graded = testById('lab2aa/starts-as-follower', EDITION) as SimulatedTest;
  const run = await runScenario(graded, { seed: 1, code, keepEvents: true });
  expect(await traceWithLines(graded, run, { code })).toBe(run.trace);
});
