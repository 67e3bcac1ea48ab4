import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Course } from '#grader/catalogue/course';
import type { HelpLevel } from '#harness/report/report-data';
import { folderForFile } from '#harness/testing/fixtures';

import { withHelpOfProject } from './help-level';

const project = folderForFile();

function level(ofCourse: HelpLevel, help?: string): HelpLevel {
  writeFileSync(join(project, 'package.json'), JSON.stringify({ typekv: { help } }));
  return withHelpOfProject(new Course({ help: ofCourse }), project).help;
}

test('a student can choose less help than the course gives, but not more', () => {
  expect([level('full'), level('full', 'full')]).toEqual(['full', 'full']);
  const less = [level('full', 'symptom-first'), level('symptom-first'), level('symptom-first', 'full')];
  expect(less).toEqual(Array(3).fill('symptom-first'));
});

test('an unknown level is refused by its name', () => {
  expect(() => level('full', 'none')).toThrow('typekv.help has the unknown value "none". Use full or symptom-first.');
});
