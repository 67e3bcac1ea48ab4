/**
 * Goal: assignments that build on other parts fit `typekv/lab`. Method: read a course file, and run students' folders
 * with the loader of a grade.
 */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';

import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { PROJECT_ROOT } from '#grader/root';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { folderForFile } from '#harness/testing/fixtures';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { courseToTry } from '#teach/own-tests/own-tests';
import { LABS_WITH_NEEDS } from '#teach/own-tests/testing/labs-with-needs';
import { writeCourse } from '#teach/own-tests/testing/sample-course';

const home = folderForFile();
const course = courseToTry(writeCourse(home, LABS_WITH_NEEDS));

async function run(lab: string, files: Record<string, string>, assume?: string): Promise<RunResult> {
  const folder = mkdtempSync(join(home, 'student-'));
  writeCourse(folder, files);
  const { parts, assumed, tests } = select({ parts: [lab], assume }, course);
  const code = new ModuleLoader({
    root: PROJECT_ROOT,
    parts: new Map(Object.entries(foldersFor({ name: folder, folder }, parts, assumed))),
    courseFolders: course.folders,
    requireShared: require,
  });
  return runScenario(tests[0]!.test as SimulatedTest, { seed: 1, code, keepEvents: true });
}

describe("a sharded store on one's own replication", () => {
  const replica = LABS_WITH_NEEDS['replication/solution/replica.ts']!;
  const shard = LABS_WITH_NEEDS['shards/solution/shard.ts']!;
  const right = { 'replication/replica.ts': replica, 'shards/shard.ts': shard };
  const wrong = { ...right, 'replication/replica.ts': replica.replace('of node.group', 'of [node.name]') };

  test("the shards run on the student's replication, unless it is assumed", async () => {
    const runs = [await run('shards', right), await run('shards', wrong), await run('shards', wrong, 'replication')];
    expect(runs.map(({ failure }) => failure?.property)).toEqual([undefined, 'Shards', undefined]);
  });

  test.each([
    ['#labs/shards/shard', 'startShard'],
    ['typekv/kit/raft/start-raft', 'startRaft'],
  ])('a lab cannot use %s without listing it', async (module, name) => {
    const text = `import { ${name} } from '${module}';\n${replica.replace('  return {', `  ${name}();\n  return {`)}`;
    const { failure } = await run('replication', { ...right, 'replication/replica.ts': text });
    expect(failure).toMatchObject({ property: 'forbidden call', message: expect.stringContaining('under needs') });
  });
});

describe('a service with client sessions on Raft', () => {
  const server = LABS_WITH_NEEDS['sessions/solution/server.ts']!;
  const runServer = (text: string): Promise<RunResult> => run('sessions', { 'sessions/server.ts': text }, 'lab2a');

  test('a right service survives faults and a restart of all nodes, and reports show the role', async () => {
    const { failure, trace } = await runServer(server);
    expect(failure).toBeUndefined();
    expect(trace.filter(({ kind }) => kind === 'description').map(({ data }) => data)).toContainEqual({
      role: 'leader',
      term: expect.any(Number),
    });
  });

  test('a service without sessions applies a request twice', async () => {
    expect((await runServer(server.replace('if (isNew) ', ''))).failure?.property).toBe('Once');
  });

  test("the service runs on the student's Raft", async () => {
    const election = "export function becomeFollower() { throw new Error('my Raft'); }";
    const others = Object.fromEntries(['log', 'ready', 'replication'].map((name) => [`lab2a/${name}.ts`, '']));
    const { failure } = await run('sessions', {
      'sessions/server.ts': server,
      'lab2a/election.ts': election,
      ...others,
    });
    expect(failure?.message).toContain('my Raft');
  });

  test("the service gets its own messages, and none of Raft's", async () => {
    const handler = 'onMessage(_, { type }) { throw new Error("got " + type); },\n    apply({';
    const greeting = "node.runtime.setTimer(500, () => node.send(node.name, { type: 'hello' }));\n  let value";
    const { failure } = await runServer(server.replace('apply({', handler).replace('let value', greeting));
    expect(failure?.message).toContain('got hello');
  });

  test('a command that JSON would change is refused', async () => {
    const { failure } = await runServer(server.replace('propose(request)', 'propose({ ...request, seen: new Set() })'));
    expect(failure?.message).toContain('a command must be JSON');
  });
});
