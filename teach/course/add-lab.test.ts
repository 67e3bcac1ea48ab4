/** Goal: `lab new` adds two entries to a course file, and changes nothing else. Method: compare whole texts. */
import { addLab } from './add-lab';

const add = (text: string): string => addLab(text, 'course.yml', 'gossip').text;

test('block lists and maps get lines with their own indentation, and comments stay where they are', () => {
  const text = (lab: string, assignment: string): string => `# My course
timezone:   UTC
labs:
- commit # the first
- folder: locks
  needs: [commit] # too${lab}

# The assignments
assignments:
    one:
        parts: { commit: 20 }   # weight${assignment}
    # two: later
`;
  expect(add(text('', ''))).toBe(text('\n- gossip', '\n    gossip:\n      parts: [gossip]'));
});

test.each([
  ['labs: [commit] # mine', 'labs: [commit, gossip] # mine'],
  ['labs: [\n  commit, # mine\n  ]', 'labs: [\n  commit, gossip, # mine\n  ]'],
  ['labs: []', 'labs: [gossip]'],
  ['labs: commit # mine', 'labs: [commit, gossip] # mine'],
  ['labs: [{ folder: ours/gossip }]', 'labs: [{ folder: ours/gossip }]'],
])('%j becomes %j', (before, after) => {
  expect(add(`timezone: UTC\n${before}\nassignments: { a: { parts: lab1 } }\n`)).toBe(
    `timezone: UTC\n${after}\nassignments: { a: { parts: lab1 }, gossip: { parts: [gossip] } }\n`,
  );
});

test('missing keys are added at the end, also without a last line break', () => {
  expect(add('timezone: UTC')).toBe('timezone: UTC\nlabs:\n  - gossip\nassignments:\n  gossip:\n    parts: [gossip]');
});

test.each(['gossip: { parts: lab1 }', 'a: { parts: { gossip: 10 } }'])('no assignment is added beside %j', (entry) => {
  const text = `timezone: UTC\nassignments:\n  ${entry}\n`;
  expect(addLab(text, 'course.yml', 'gossip')).toEqual({ text: `${text}labs:\n  - gossip\n`, keys: ['labs'] });
});

test.each([
  ['timezone: UTC\nlabs: [commit\nassignments: { a: { parts: lab1 } }', 'invalid YAML'],
  ['timezone: UTC\nlabs:\n  - commit\nassignments:\n  a: { parts: lab9 }', "course.yml:5: parts: unknown part 'lab9'"],
  ['timezone: UTC\nlabs: [gos-sip]\nassignments: { a: { parts: lab1 } }', 'too similar'],
  ['timezone: UTC\nlabs: &all [commit]\nassignments: { a: { parts: *all } }', 'too unusual'],
  ['', 'course.yml:1'],
])('%j is refused', (text, message) => {
  expect(() => add(text)).toThrow(message);
});
