import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { strFromU8, unzipSync } from 'fflate';

import { named, read } from '#teach/class/downloads/testing/downloads';
import type { SubmissionState } from '#teach/class/results';

import { writeFeedback } from './feedback';
import { inFolder } from './testing/samples';

/** For each entry of each archive, the files in it. Each file has its student's id as its text. */
async function feedbackFor(paths: readonly string[], state: SubmissionState = 'graded') {
  const { students } = await read(named(...paths));
  return inFolder((out) => {
    writeFileSync(join(out, 'feedback-moodle.zip'), 'of an earlier run');
    const rows = students.map((student) => {
      const folder = student.id!;
      mkdirSync(join(out, folder, 'reports'), { recursive: true });
      for (const file of ['index.html', 'reports/lab1-a-1.html', 'reports/oral.txt', 'notes.txt'])
        writeFileSync(join(out, folder, file), folder);
      return { student, result: { key: folder, name: student.name, state, folder } };
    });
    const text = writeFeedback(out, rows).join('\n');
    const archives = readdirSync(out).filter((name) => name.endsWith('.zip'));
    const entries = archives.flatMap((name) =>
      Object.entries(unzipSync(readFileSync(join(out, name)))).map(([path, bytes]) => {
        const files = Object.entries(unzipSync(bytes)).map(([file, content]) => `${file} of ${strFromU8(content)}`);
        return `${name}: ${path}: ${files.join(', ')}`;
      }),
    );
    return { entries, text };
  });
}

test.each([
  ['canvas', ['team_1_LATE_101_9001_a.pdf', 'team_1_LATE_101_9002_kv.zip'], 'team_101_9002_feedback.zip'],
  ['moodle', ['Zoë_A_101_assignsubmission_file/kv.zip'], 'Zoë A_101_assignsubmission_file_feedback.zip'],
  ['brightspace', ['101-9 - Ada - Oct 1, 2026 924 PM - kv.zip'], '101-9 - Ada - Oct 1, 2026 924 PM/feedback.zip'],
])('the archive for %s has the names that it demands, and only results and reports', async (platform, paths, path) => {
  const { entries, text } = await feedbackFor(paths);
  expect(entries).toEqual([`feedback-${platform}.zip: ${path}: index.html of 101, reports/lab1-a-1.html of 101`]);
  expect(text).toContain(`feedback-${platform}.zip`);
});

test('namesakes get their own feedback, and a student whom Canvas cannot reach is named', async () => {
  const { entries, text } = await feedbackFor(['ada_101_9001_kv.zip', 'ada_102_9002_kv.zip', 'ben_103_link.html']);
  expect(entries).toEqual([expect.stringMatching(/ada_101_.* of 101$/), expect.stringMatching(/ada_102_.* of 102$/)]);
  expect(text).toContain('these hand-ins: ben.');
});

test('an ambiguous row gets no feedback', async () => {
  expect(await feedbackFor(['Ada_101_assignsubmission_file/kv.zip'], 'ambiguous')).toEqual({ entries: [], text: '' });
});
