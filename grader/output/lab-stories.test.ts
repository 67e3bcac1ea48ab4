/** Runs tiny protocols with one bug each through `typekv/lab`, and reads the stories of their failures. */
import { collectTests } from '#grader/lab/declare-test';
import { type Node, type World, check, test as labTest } from '#grader/lab/index';
import { LAB_REPORTING } from '#grader/lab/reporting';
import { reportedPart } from '#harness/report/decisive-part';
import { reportEvents } from '#harness/report/report-events';
import { explainRun } from '#harness/report/story/explain-run';
import { runScenario } from '#harness/scenario/run-scenario';
import type { CodeSource } from '#harness/simulation/code-source';

type Copy = { type: 'copy' | 'ping' | 'ack'; value: number };

/** The protocols are in this file, so no node loads a module. */
const NO_CODE: CodeSource = { instance: () => ({ load: () => undefined as never }) };

async function failureOf(run: (world: World) => Promise<void>) {
  const [declared] = collectTests('lab1', () => labTest('A test', run));
  const { failure, trace } = await runScenario(
    { ...declared!.test, reporting: LAB_REPORTING },
    { seed: 1, code: NO_CODE, keepEvents: true },
  );
  const events = reportEvents(reportedPart(trace, failure!.operations).events);
  const { story } = explainRun({ ...failure!, events, faults: [], illegalOperations: failure!.operations ?? [] });
  return { message: failure!.message, story, steps: story.steps.map(({ say }) => say) };
}

/** A primary that sends each value to a backup once, and pings it all the time. Neither describes its state. */
function pair(world: World, receive: (node: Node<Copy>, value: number) => number) {
  const backup = world.node('backup', (node: Node<Copy>) => {
    let value = 0;
    node.onMessage((_, message) => void (message.type === 'copy' && (value = receive(node, message.value))));
    return { get: () => value };
  });
  const primary = world.node('primary', (node: Node<Copy>) => {
    const ping = (): void => {
      node.send('backup', { type: 'ping', value: 0 });
      node.runtime.setTimer(10, ping);
    };
    ping();
    return { set: (value: number) => node.send('backup', { type: 'copy', value }) };
  });
  return async (): Promise<void> => {
    const client = world.client();
    await world.sleep(50);
    await client.call(primary, 'set', 7);
    await world.sleep(200);
    check('Copies', { what: 'the value', expected: 7, found: await client.call(backup, 'get') });
  };
}

test('a story follows a wrong answer back to its message, without at and onDescribe, and skips the pings', async () => {
  const { steps } = await failureOf((world) => pair(world, (_, value) => value + 1)());
  expect(steps.slice(-3)).toEqual([
    'Client 1 calls `set(7)` on primary, which sends `copy: value 7` to backup and answers `ok`.',
    'Backup receives `copy: value 7` from primary.',
    'The value: expected 7, found 8.',
  ]);
  expect(steps.filter((step) => step.includes('receives `ping')).length).toBeLessThan(2);
});

test('a story has the message that was lost and never repeated', async () => {
  const { steps } = await failureOf((world) => {
    world.intercept(({ type }) => (type === 'copy' ? 'drop' : undefined));
    return pair(world, (_, value) => value)();
  });
  expect(steps).toContain('`copy: value 7` from primary to backup is lost.');
});

test('a story says that a message left before the write was durable, and shows the disk as JSON', async () => {
  const { steps, story } = await failureOf((world) =>
    pair(world, (node, value) => {
      void node.disk.put('last', { value });
      node.send('primary', { type: 'ack', value });
      return 0;
    })(),
  );
  expect(steps.join('\n')).toContain('sends `ack: value 7` to primary before the write is durable.');
  const disks = story.steps.flatMap(({ state }) => state?.['backup']?.rows?.['disk'] ?? []);
  expect(disks).toEqual([{ text: '"last" = {value: 7}', is: 'safe' }]);
});

test('the message of a stuck run calls the nodes by their names', async () => {
  const { message } = await failureOf(async (world) => {
    world.node('keeper', (node) => node.disk.entries().then(() => new Promise(() => undefined)));
    await world.sleep(1);
  });
  expect(message).toContain('keeper last did');
  expect(message).not.toMatch(/store|cf=/);
});
