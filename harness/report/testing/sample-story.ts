import type { Clue } from '#harness/report/story/clue';
import type { Cell, Story } from '#harness/report/story/story';

/** For tests: a store loses a write that it has acknowledged. */
export const LOST_WRITE: Story = {
  actors: [
    { name: 'client 1', kind: 'client', state: { rows: { '': [{ text: 'waits' }] } } },
    {
      name: 'store 1',
      kind: 'machine',
      state: { rows: { memory: [{ text: 'x = "x1"' }], disk: [{ text: 'x = "x1"' }] } },
    },
  ],
  steps: [
    {
      say: 'Your store writes `"x2"` without sync.',
      messages: [{ from: 'client 1', to: 'store 1', label: 'put x="x2"' }],
      state: { 'store 1': { rows: { memory: [{ text: 'x = "x2"', note: 'not synced', is: 'pending' }] } } },
      event: 2,
    },
    {
      say: 'It acknowledges the write.',
      messages: [{ from: 'store 1', to: 'client 1', label: 'ok', is: 'ok' }],
      state: { 'client 1': { rows: { '': [{ text: 'believes x = "x2"' }] } } },
    },
    {
      say: 'The power fails, and the write is lost.',
      fault: 'power fails',
      state: {
        'store 1': {
          standing: 'down',
          isOff: true,
          rows: { memory: [{ text: 'x = "x2"', note: 'lost', is: 'lost' }] },
        },
      },
    },
    {
      say: 'A get returns the old value.',
      isBroken: true,
      messages: [
        { from: 'client 1', to: 'store 1', label: 'get x' },
        { from: 'store 1', to: 'client 1', label: '"x1"', is: 'refused' },
      ],
      state: {
        'client 1': { rows: { '': [{ text: 'expected "x2"', is: 'bad' }] } },
        'store 1': { standing: 'restarted', isOff: false, rows: { memory: [{ text: 'x = "x1"' }] } },
      },
    },
  ],
};

export const FACT: Clue = {
  kind: 'fact',
  claim: 'This line made the write that was lost.',
  step: 1,
  place: { file: 'labs/lab1/standalone-storage.ts', line: 54, function: 'write' },
  caller: { file: 'labs/lab1/raw-api.ts', line: 41, function: 'rawPut' },
  excerpt: {
    firstLine: 52,
    lines: [
      '  async write(batch: WriteBatch): Promise<void> {',
      '    for (const { key } of batch) checkKey(key);',
      '    await this.engine.write(batch, { sync: false });',
      '  }',
    ],
  },
};

export const GUESS: Clue = {
  kind: 'guess',
  claim: 'Only the failing runs reach this line.',
  place: { file: 'labs/lab1/raw-api.ts', line: 17, function: 'rawGet' },
};

/** For tests: a story with as many steps, actors and cells as a story can have, and with long texts. */
export function largestStory(machines = 4): Story {
  const nodes = Array.from({ length: machines }, (_, i) => `node ${i + 1}`);
  const log = (length: number): Cell[] =>
    Array.from({ length }, (_, i) => ({ text: `${i + 1}@2`, is: i < length - 2 ? 'safe' : 'pending' }));
  return {
    actors: [
      { name: 'client 1', kind: 'client', state: {} },
      ...nodes.map((name) => ({ name, kind: 'machine' as const, state: { standing: 'follower', rows: { log: [] } } })),
    ],
    steps: Array.from({ length: 7 }, (_, i) => {
      const [from, to] = [nodes[i % machines]!, i % 3 === 2 ? 'client 1' : nodes[(i + 1) % machines]!];
      const rows = { log: log(i), commit: [{ text: `${i}` }], vote: [{ text: to, note: 'only in memory' }] };
      return {
        say: `${from} sends its entries to ${to}. `.repeat(1 + (i % 6)).trim(),
        state: { [from]: { standing: `leader, term ${i + 1}`, rows } },
        messages: [
          { from, to, label: 'append 4@2 to 6@2 after 3@2, commit 3'.slice(0, 10 + i * 5) },
          { from: to, to: from, label: 'accepted', is: i === 3 ? 'lost' : 'ok' },
        ],
        ...(i === 3 && { fault: 'message lost' }),
        isBroken: i === 6,
      };
    }),
  };
}
